using Coterie.Clients.Connections;

namespace Coterie.Clients.Blocking;

/// <summary>Runs a client's continuations and timers on one thread of its own.</summary>
internal sealed class EventLoop : SynchronizationContext, IExclusiveContext
{
    private readonly WorkerThread _thread;

    public EventLoop()
    {
        _thread = new WorkerThread("Coterie client", this);
        Time = new LoopTime(_thread);
    }

    /// <summary>The system's clock, with timers that fire on this loop.</summary>
    public TimeProvider Time { get; }

    public override void Post(SendOrPostCallback d, object? state) => _thread.Post(() => d(state));

    private sealed class LoopTime(WorkerThread thread) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = new LoopTimer(thread, () => callback(state));
            timer.Change(dueTime, period);
            return timer;
        }
    }

    private sealed class LoopTimer(WorkerThread thread, Action callback) : ITimer
    {
        /// <summary>The timer's version. It rises with each change, which cancels the callbacks that are queued already.</summary>
        private int _version;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var version = Interlocked.Increment(ref _version);
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                thread.Post(Fire, dueTime);
            }

            return true;

            void Fire()
            {
                if (Volatile.Read(ref _version) != version)
                {
                    return;
                }

                callback();
                if (period > TimeSpan.Zero)
                {
                    thread.Post(Fire, period);
                }
            }
        }

        public void Dispose() => Interlocked.Increment(ref _version);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
