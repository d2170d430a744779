using System.Net;
using Coterie.Clients.Nodes;

namespace Coterie.Clients.Blocking;

/// <summary>A second client for callers that block. It never needs the thread pool, whose threads may all be among those callers.</summary>
/// <remarks>It is the ordinary client in another environment. The simulator checks that the client's code stays in its context.</remarks>
internal sealed class BlockingClient : IDisposable
{
    private readonly EventLoop _loop = new();
    private readonly CoterieClientOptions _options;

    /// <summary>Callers wait here, because a wait for the client's own permits would end on the pool.</summary>
    private readonly SemaphoreSlim _permits;

    /// <param name="origin">The client whose options and timestamps this one shares.</param>
    public BlockingClient(CoterieClient origin)
    {
        _options = origin.Runner.Topology.Options;
        _permits = new SemaphoreSlim(_options.MaxRequests);
        Client = new CoterieClient(_options, ClientEnvironment.Real(_options, BlockingStream.OpenAsync) with
        {
            Time = _loop.Time,
            Timestamps = origin.Runner.Topology.Environment.Timestamps,
            LookUpAsync = static (host, stop) =>
                new WorkerThread("Coterie DNS").CallAsync(() => Dns.GetHostAddresses(host)).WaitAsync(stop),
        });
    }

    /// <summary>Use it only inside <see cref="Run"/>.</summary>
    public CoterieClient Client { get; }

    /// <param name="work">It sends one request at a time, and does not use <c>ConfigureAwait(false)</c>.</param>
    public T Run<T>(Func<Task<T>> work)
    {
        if (!_permits.Wait(TimeSpan.FromMilliseconds(Math.Min(_options.Timeout.TotalMilliseconds, int.MaxValue))))
        {
            throw new NotAppliedException($"Nothing was applied: {_options.MaxRequests} other requests were in flight until the timeout");
        }

        var callers = SynchronizationContext.Current;
        try
        {
            SynchronizationContext.SetSynchronizationContext(_loop);
            return OnLoopAsync(work).GetAwaiter().GetResult();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(callers);
            _permits.Release();
        }
    }

    public void Dispose() => Client.Dispose();

    private static async Task<T> OnLoopAsync<T>(Func<Task<T>> work)
    {
        await Task.Yield();
        return await work();
    }
}
