namespace Coterie.Model.Threading;

/// <summary>Lets a background loop wait for a signal or a timeout. A signal sent while the loop is not waiting ends its next wait. It uses a timer, because a
/// task's timed wait would resume on the thread pool, outside the simulator's control.</summary>
internal sealed class WakeUp : IDisposable
{
    private readonly TrackedLock _lock = new();
    private readonly ITimer _timer;
    private TaskCompletionSource _signal = NewSignal();

    public WakeUp(TimeProvider time)
    {
        _timer = time.CreateTimer(static state => ((WakeUp)state!).Signal(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Signal()
    {
        using (_lock.Enter())
        {
            _signal.TrySetResult();
        }
    }

    /// <summary>Waits for a signal or the timeout. Only one caller may wait at a time.</summary>
    /// <param name="atMost">The timeout; null to wait until there is a signal.</param>
    public async Task WaitAsync(TimeSpan? atMost)
    {
        Task signal;
        using (_lock.Enter())
        {
            signal = _signal.Task;
        }

        if (atMost is { } span)
        {
            // Timers have millisecond resolution. Round up, or the wait would end early and the loop would spin until the time has passed.
            _timer.Change(TimeSpan.FromMilliseconds(Math.Ceiling(span.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
        }

        await signal;
        using (_lock.Enter())
        {
            _signal = NewSignal();
        }
    }

    public void Dispose() => _timer.Dispose();

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
