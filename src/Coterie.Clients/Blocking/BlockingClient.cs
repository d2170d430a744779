using System.Net;
using Coterie.Clients.Connections;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Blocking;

/// <summary>A second client for callers that block. It never needs the thread pool, whose threads may all be among those callers.</summary>
/// <remarks>It is the ordinary client in another environment. The simulator checks that the client's code stays in its context.</remarks>
internal sealed class BlockingClient : IDisposable
{
    private readonly EventLoop _loop = new();
    private readonly CoterieClientOptions _options;

    /// <summary>Calls wait here, because a wait for the client's own permits would end on the pool. Only the loop uses this.</summary>
    private readonly Queue<(TaskCompletionSource<bool> Turn, long Began)> _waiting = [];
    private int _running;

    /// <param name="origin">The client whose options, timestamps and usage this one shares.</param>
    public BlockingClient(CoterieClient origin)
    {
        _options = origin.Runner.Topology.Options;
        Client = new CoterieClient(_options, ClientEnvironment.Real(_options, BlockingStream.OpenAsync) with
        {
            Time = _loop.Time,
            Timestamps = origin.Runner.Topology.Environment.Timestamps,
            Usage = origin.Runner.Topology.Environment.Usage,
            LookUpAsync = static (host, stop) =>
                new WorkerThread("Coterie DNS").CallAsync(() => Dns.GetHostAddresses(host)).WaitAsync(stop),
        });
    }

    /// <summary>Use it only inside <see cref="RunAsync"/>.</summary>
    public CoterieClient Client { get; }

    /// <summary>Runs the work on this client's thread. Waiting for the result needs no pool, but awaiting it continues there.</summary>
    /// <param name="work">It sends one request at a time, and does not use <c>ConfigureAwait(false)</c>.</param>
    /// <param name="cancellationToken">Ends the wait. The work must observe it too.</param>
    public Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var callers = SynchronizationContext.Current;
        try
        {
            SynchronizationContext.SetSynchronizationContext(_loop);
            _ = CompleteAsync();
            return result.Task;
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(callers);
        }

        async Task CompleteAsync()
        {
            using var cancellation = cancellationToken.Register(() => result.TrySetCanceled(cancellationToken));
            await Task.Yield();
            var run = InTurnAsync(work);
            await Scheduling.IgnoreErrors(run);
            result.TrySetFromTask(run);
        }
    }

    public void Dispose() => Client.Dispose();

    private async Task<T> InTurnAsync<T>(Func<Task<T>> work)
    {
        if (_running < _options.MaxRequests)
        {
            _running++;
        }
        else
        {
            await WaitForTurnAsync();
        }

        try
        {
            return await work();
        }
        finally
        {
            PassTurn();
        }
    }

    private async Task WaitForTurnAsync()
    {
        var (turn, began) = (new TaskCompletionSource<bool>(), _loop.Time.GetTimestamp());
        _waiting.Enqueue((turn, began));
        if (!await turn.Task)
        {
            throw Errors.NoPermit(_options);
        }

        // Otherwise work that fails at once would run the next turn on the same stack.
        await Task.Yield();
    }

    /// <summary>Fails the calls that have waited too long, and starts the next.</summary>
    private void PassTurn()
    {
        while (_waiting.TryDequeue(out var next))
        {
            var isInTime = _options.Timeout == Timeout.InfiniteTimeSpan || _loop.Time.GetElapsedTime(next.Began) < _options.Timeout;
            next.Turn.SetResult(isInTime);
            if (isInTime)
            {
                return;
            }
        }

        _running--;
    }
}
