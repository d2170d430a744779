namespace Coterie.Model.Threading;

/// <summary>Supplies the events of an <see cref="EventLoop"/>: ready sockets, batches to commit, or reads.</summary>
public interface IEventSource
{
    /// <summary>Handles the events that have occurred. One thread at a time calls it. Returns false to end the loop.</summary>
    /// <param name="mayBlock">True to wait for an event if there is none.</param>
    bool Poll(bool mayBlock);
}

/// <summary>
/// Runs the continuations that an event makes ready on the thread that received the event, so that a request wakes no other thread. They
/// run in turns, in the order in which they became ready, so one flush sends what the whole turn has produced.
/// </summary>
/// <remarks>
/// A loop has two threads. The leader polls and runs turns, and the standby watches it. If a turn is slow, the standby becomes the leader.
/// It sends all work to the thread pool until that turn ends, so a slow request delays the others by at most two <see cref="SlowTurn"/>s.
/// See docs/decisions/0029-request-path.md.
/// </remarks>
public sealed class EventLoop(IEventSource source, string name)
{
    /// <summary>Ends a turn whose work keeps producing more work, so that the source is polled again.</summary>
    private const int TurnItemsMax = 512;

    private static readonly TimeSpan SlowTurn = TimeSpan.FromMilliseconds(10);

    [ThreadStatic]
    private static EventLoop? _current;

    private readonly TrackedLock _lock = new();
    private readonly Queue<IThreadPoolWorkItem> _ready = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The standby waits on a monitor, which needs no disposal and does not spin.
    private readonly object _standby = new();
    private bool _isStandbyWoken;

    // Rises when a turn begins and when it ends, so it is odd during a turn.
    private long _turn;
    private bool _isStandbyAsleep;
    private bool _isSlowTurnRunning;
    private Action? _atNextCheck;

    /// <summary>Whether the calling thread belongs to a loop.</summary>
    public static bool IsCurrent => _current is not null;

    /// <summary>Completes when the source has ended the loop.</summary>
    public Task Ended => _ended.Task;

    /// <summary>The number of continuations that wait for a turn. For the source, while it is polled.</summary>
    public int Ready => _ready.Count;

    public void Start()
    {
        new Thread(() => Run(leads: true)) { IsBackground = true, Name = name }.UnsafeStart();
        new Thread(() => Run(leads: false)) { IsBackground = true, Name = name }.UnsafeStart();
    }

    /// <summary>Moves the waiting continuations to the thread pool.</summary>
    public void HandOver()
    {
        using (_lock.Enter())
        {
            MoveToPool();
        }
    }

    /// <summary>
    /// Runs a short action when the calling thread's standby next wakes, within <see cref="SlowTurn"/>. Unlike a timer, that wakes no other
    /// thread. Returns false if no turn is running on this thread.
    /// </summary>
    public static bool TryRunSoon(Action action)
    {
        if (_current is not { } loop)
        {
            return false;
        }

        using (loop._lock.Enter())
        {
            var isWatched = loop._turn % 2 == 1 && !loop._isSlowTurnRunning;
            loop._atNextCheck += isWatched ? action : null;
            return isWatched;
        }
    }

    /// <summary>Queues work for the calling thread's loop. Returns false if the thread has no loop, or a slow turn is running.</summary>
    public static bool TryQueue(IThreadPoolWorkItem work)
    {
        if (_current is not { } loop)
        {
            return false;
        }

        using (loop._lock.Enter())
        {
            if (!loop._isSlowTurnRunning)
            {
                loop._ready.Enqueue(work);
            }

            return !loop._isSlowTurnRunning;
        }
    }

    private void Run(bool leads)
    {
        while (leads || Watch())
        {
            _current = this;
            if (!Lead())
            {
                HandOver();
                _ended.SetResult();
                WakeStandby();
                return;
            }

            (_current, leads) = (null, false);
        }
    }

    /// <summary>Returns true after a slow turn, when the other thread has become the leader, and false when the source ends the loop.</summary>
    private bool Lead()
    {
        while (source.Poll(mayBlock: Ready == 0))
        {
            if (Ready == 0)
            {
                continue;
            }

            BeginTurn();
            for (var i = 0; i < TurnItemsMax && Next() is { } work; i++)
            {
                work.Execute();
            }

            using (_lock.Enter())
            {
                _turn++;
                if (_isSlowTurnRunning)
                {
                    _isSlowTurnRunning = false;
                    return true;
                }
            }
        }

        return false;
    }

    private void BeginTurn()
    {
        bool wakes;
        using (_lock.Enter())
        {
            _turn++;
            (wakes, _isStandbyAsleep) = (_isStandbyAsleep, false);
        }

        if (wakes)
        {
            WakeStandby();
        }
    }

    private IThreadPoolWorkItem? Next()
    {
        using (_lock.Enter())
        {
            return _ready.TryDequeue(out var work) ? work : null;
        }
    }

    /// <summary>Returns true when this thread must lead, and false when the loop has ended. Sleeps without a timeout while the loop is idle.</summary>
    private bool Watch()
    {
        for (var seen = -1L; !Ended.IsCompleted;)
        {
            bool isSlow, sleeps;
            Action? due;
            using (_lock.Enter())
            {
                isSlow = _isSlowTurnRunning = _turn == seen && _turn % 2 == 1;
                sleeps = _isStandbyAsleep = _turn == seen && !isSlow;
                (seen, due, _atNextCheck) = (_turn, _atNextCheck, null);
                if (isSlow)
                {
                    MoveToPool();
                }
            }

            due?.Invoke();
            if (isSlow)
            {
                return true;
            }

            lock (_standby)
            {
                if (!_isStandbyWoken)
                {
                    Monitor.Wait(_standby, sleeps ? Timeout.InfiniteTimeSpan : SlowTurn);
                }

                _isStandbyWoken = false;
            }
        }

        return false;
    }

    private void WakeStandby()
    {
        lock (_standby)
        {
            _isStandbyWoken = true;
            Monitor.Pulse(_standby);
        }
    }

    private void MoveToPool()
    {
        while (_ready.TryDequeue(out var work))
        {
#pragma warning disable RS0030 // The simulator starts no loop.
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
#pragma warning restore RS0030
        }
    }
}
