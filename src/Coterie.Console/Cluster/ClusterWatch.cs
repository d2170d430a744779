using Coterie.Model.Threading;

namespace Coterie.WebConsole.Cluster;

/// <summary>
/// One polling loop shared by all pages and API callers. Invariant: it polls only while a caller is waiting. After a round with no waiter,
/// it pauses until the next caller arrives.
/// </summary>
/// <remarks>The loop starts with the console, so that it never waits for a page's dispatcher.</remarks>
internal sealed class ClusterWatch : IClusterWatch, IAsyncDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RestMin = TimeSpan.FromMilliseconds(500);

    /// <summary>The extra pause between polls per metric series or table, so that a large cluster is polled less often.</summary>
    private static readonly TimeSpan RestForEach = TimeSpan.FromMicroseconds(20);

    private readonly TimeProvider _time;
    private readonly ClusterPoll _poll;
    private readonly CancellationTokenSource _ending = new();
    private readonly TrackedLock _gate = new();
    private readonly Task _loop;
    private TaskCompletionSource _wanted = Signal();
    private TaskCompletionSource<ClusterSnapshot> _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ClusterSnapshot? _last;
    private long _lastAt;
    private int _waiting;

    public ClusterWatch(ConsoleCluster cluster, TimeProvider time)
    {
        _time = time;
        _poll = new ClusterPoll(cluster, time);
        _loop = WatchAsync();
    }

    public async Task<ClusterSnapshot> NextAsync(long seen, CancellationToken cancellationToken)
    {
        Task<ClusterSnapshot> next;
        using (_gate.Enter())
        {
            if (_last is { } last && last.Number > seen && _time.GetElapsedTime(_lastAt) < Pace)
            {
                return last;
            }

            _waiting++;
            _wanted.TrySetResult();
            next = _next.Task;
        }

        try
        {
            return await next.WaitAsync(cancellationToken);
        }
        finally
        {
            using (_gate.Enter())
            {
                _waiting--;
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        using (_gate.Enter())
        {
            _ending.Cancel();
            _next.TrySetCanceled();
            _wanted.TrySetResult();
        }

        await _loop;
        _poll.Dispose();
        _ending.Dispose();
    }

    private static TaskCompletionSource Signal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task WatchAsync()
    {
        while (!_ending.IsCancellationRequested)
        {
            await _wanted.Task;
            try
            {
                var began = _time.GetTimestamp();
                var moment = await _poll.AskAsync(_ending.Token);
                Publish(moment);
                var rest = Pace + (moment.Size * RestForEach) - _time.GetElapsedTime(began);
                await Task.Delay(rest > RestMin ? rest : RestMin, _time, _ending.Token);
                RestIfUnwatched();
            }
            catch (OperationCanceledException) when (_ending.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                // The current waiters get the exception, and the loop continues for later ones.
                Fail(e);
            }
        }
    }

    private void Fail(Exception problem)
    {
        using (_gate.Enter())
        {
            _next.TrySetException(problem);
            _next = new TaskCompletionSource<ClusterSnapshot>(TaskCreationOptions.RunContinuationsAsynchronously);
            _wanted = Signal();
        }
    }

    private void Publish(ClusterSnapshot moment)
    {
        using (_gate.Enter())
        {
            if (_ending.IsCancellationRequested)
            {
                return;
            }

            (_last, _lastAt) = (moment, _time.GetTimestamp());
            _next.TrySetResult(moment);
            _next = new TaskCompletionSource<ClusterSnapshot>(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private void RestIfUnwatched()
    {
        using (_gate.Enter())
        {
            if (_waiting == 0 && !_ending.IsCancellationRequested)
            {
                _wanted = Signal();
            }
        }
    }
}
