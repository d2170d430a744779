using Coterie.Model.Threading;

namespace Coterie.Storage.Rocks;

/// <summary>A few threads for blocking disk reads, behind a bounded queue, so that a cold read never blocks a thread-pool thread.</summary>
/// <remarks>
/// Most short reads find their blocks in the system's page cache, and cost less than waking a thread. So one thread is woken for all
/// that arrive in a turn of a network thread. It runs them in a turn of its own <see cref="EventLoop"/>, which then sends their replies.
/// If one of them blocks, that loop's standby passes on the replies and the remaining reads. While reads wait for the disk, each gets a
/// thread of its own. Idle threads wait on a monitor, because SemaphoreSlim spins and yields a hundred times before it sleeps.
/// </remarks>
internal sealed class ReadPool : IThreadPoolWorkItem, IAsyncDisposable
{
    /// <summary>The most reads whose replies wait for each other.</summary>
    private const int ReadsPerTurn = 32;

    /// <summary>After a slow read, this many must be fast before they share a thread again.</summary>
    private const int FastReadsMin = 4;

    /// <summary>A short read that takes longer has waited for the disk.</summary>
    private static readonly TimeSpan SlowRead = TimeSpan.FromMicroseconds(150);

    private readonly object _lock = new();
    private readonly Queue<IStorageWork> _queue;
    private readonly int _queuedMax;
    private readonly TimeProvider? _time;
    private readonly List<EventLoop> _loops = [];
    private int _fastReads;
    private bool _isWakeQueued;
    private bool _stopping;

    /// <param name="time">Times the short reads; null to give each its own thread.</param>
    public ReadPool(int threads, int queuedMax, TimeProvider? time = null)
    {
        (_queuedMax, _time) = (queuedMax, time);
        _queue = new Queue<IStorageWork>(queuedMax);
        for (var i = 0; i < threads; i++)
        {
            _loops.Add(new Reader(this, $"storage read {i}").Loop);
            _loops[i].Start();
        }
    }

    public bool TrySchedule(IStorageWork work)
    {
        lock (_lock)
        {
            if (_stopping || _queue.Count >= _queuedMax)
            {
                return false;
            }

            _queue.Enqueue(work);
            if (!IsQuick(work) || !(_isWakeQueued = _isWakeQueued || EventLoop.TryQueue(this)))
            {
                Monitor.Pulse(_lock);
            }
        }

        return true;
    }

    /// <summary>Rejects new work, runs the queued work, and completes when the last thread has ended.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _stopping = true;
            Monitor.PulseAll(_lock);
        }

        await Task.WhenAll(_loops.Select(static loop => loop.Ended));
    }

    /// <summary>Wakes a thread, at the end of the turn that has queued reads.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        lock (_lock)
        {
            _isWakeQueued = false;
            WakeIfQueued();
        }
    }

    private bool IsQuick(IStorageWork work) => work.IsShort && Volatile.Read(ref _fastReads) >= FastReadsMin;

    private void WakeIfQueued()
    {
        if (_queue.Count > 0)
        {
            Monitor.Pulse(_lock);
        }
    }

    /// <summary>Waits for work. Returns null once the pool has stopped and has none left.</summary>
    private IStorageWork? Take()
    {
        lock (_lock)
        {
            while (_queue.Count == 0 && !_stopping)
            {
                Monitor.Wait(_lock);
            }

            if (_queue.TryDequeue(out var work) && !IsQuick(work))
            {
                WakeIfQueued();
            }

            return work;
        }
    }

    /// <summary>Takes the next work if replies may wait for it. Otherwise another thread is woken for it.</summary>
    private IStorageWork? TakeQuick()
    {
        lock (_lock)
        {
            if (_queue.TryPeek(out var work) && IsQuick(work))
            {
                return _queue.Dequeue();
            }

            WakeIfQueued();
            return null;
        }
    }

    /// <summary>Called when a thread has been blocked for a while. The reads that were to share it get threads of their own.</summary>
    private void NoteBlocked()
    {
        lock (_lock)
        {
            _fastReads = 0;
            WakeIfQueued();
        }
    }

    private void Run(IStorageWork work)
    {
        var began = work.IsShort ? _time?.GetTimestamp() : null;
        work.Run();
        if (began is not null)
        {
            // Threads race for the count, which only tunes the pool.
            _fastReads = _time!.GetElapsedTime(began.Value) > SlowRead ? 0 : Math.Min(_fastReads + 1, FastReadsMin);
        }
    }

    /// <summary>One of the pool's threads, with its standby. The two never read at the same time.</summary>
    private sealed class Reader : IEventSource, IThreadPoolWorkItem
    {
        private readonly ReadPool _pool;
        private readonly object _ended = new();

        /// <summary>The first work of the turn; null between turns.</summary>
        private IStorageWork? _first;

        public Reader(ReadPool pool, string name) => (_pool, Loop) = (pool, new EventLoop(this, name));

        public EventLoop Loop { get; }

        public bool Poll(bool mayBlock)
        {
            if (!mayBlock)
            {
                return true;
            }

            AwaitSlowTurn();
            if ((_first = _pool.Take()) is null)
            {
                return false;
            }

            // Nothing can be queued while a slow turn is still ending. This read is then not watched, so no other may wait for it.
            if (!EventLoop.TryQueue(this))
            {
                _pool.NoteBlocked();
                Read(readsMax: 1);
            }

            return true;
        }

        public void Execute() => Read(ReadsPerTurn);

        private void Read(int readsMax)
        {
            _pool.Run(_first!);
            for (var reads = 1; reads < readsMax && _pool.TakeQuick() is { } work; reads++)
            {
                _pool.Run(work);
            }

            lock (_ended)
            {
                _first = null;
                Monitor.Pulse(_ended);
            }
        }

        private void AwaitSlowTurn()
        {
            lock (_ended)
            {
                while (_first is not null)
                {
                    _pool.NoteBlocked();
                    Monitor.Wait(_ended);
                }
            }
        }
    }
}
