using System.Net;
using Coterie.Clients.Connections;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Blocking;

/// <summary>
/// A second client for synchronous calls. It never needs the thread pool, because all of the pool's threads may be blocked in such calls.
/// </summary>
/// <remarks>
/// It is the ordinary client, with its own event loop and blocking sockets. The simulator checks that the client's code never leaves its
/// synchronization context.
/// </remarks>
internal sealed class BlockingClient : IDisposable
{
    private readonly EventLoop _loop = new();
    private readonly CoterieClientOptions _options;

    /// <summary>
    /// The calls that wait because <c>MaxRequests</c> others are running. They wait here and not for the client's own permits, because that
    /// wait would continue on the thread pool. Only the loop's thread uses this queue.
    /// </summary>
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

    /// <summary>The client that runs on the loop. Use it only inside <see cref="RunAsync"/>.</summary>
    public CoterieClient Client { get; }

    /// <summary>
    /// Runs the work on this client's thread. Blocking on the result does not need the thread pool, but awaiting it continues on the pool.
    /// </summary>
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

        // Yield, because otherwise work that fails at once would run the next waiting call on the same stack.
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
