using Coterie.Model.Threading;

namespace Coterie.Storage.Rocks;

/// <summary>A few threads for blocking disk reads, behind a bounded queue, so that a cold read never blocks a thread-pool thread.</summary>
/// <remarks>
/// Most short reads find their blocks in the system's page cache, and cost less than waking a thread. So one thread is woken for all
/// that arrive in a turn of a network thread, and as an <see cref="EventLoop"/> it sends their replies too. While reads wait for the
/// disk, each gets a thread of its own. Idle threads wait on a monitor, because SemaphoreSlim spins and yields a hundred times.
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

    /// <param name="mayBlock">False if replies wait for this thread. It then takes only a read that is likely to be quick.</param>
    private IStorageWork? Take(bool mayBlock)
    {
        lock (_lock)
        {
            while (mayBlock && _queue.Count == 0 && !_stopping)
            {
                Monitor.Wait(_lock);
            }

            if (!_queue.TryPeek(out var work) || IsQuick(work))
            {
                return work is null ? null : _queue.Dequeue();
            }

            work = mayBlock ? _queue.Dequeue() : null;
            WakeIfQueued();
            return work;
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

    private sealed class Reader : IEventSource
    {
        private readonly ReadPool _pool;

        public Reader(ReadPool pool, string name) => (_pool, Loop) = (pool, new EventLoop(this, name));

        public EventLoop Loop { get; }

        public bool Poll(bool mayBlock)
        {
            var reads = 0;
            for (; reads < ReadsPerTurn && _pool.Take(mayBlock && reads == 0) is { } work; reads++)
            {
                _pool.Run(work);
            }

            // A thread that may wait gets no work only once the pool has stopped.
            return reads > 0 || !mayBlock;
        }
    }
}
