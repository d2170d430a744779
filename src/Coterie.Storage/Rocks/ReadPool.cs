namespace Coterie.Storage.Rocks;

/// <summary>A few threads for blocking disk reads, behind a bounded queue, so that a cold read never blocks a thread-pool thread.</summary>
/// <remarks>Idle threads wait on a monitor, because SemaphoreSlim spins and yields a hundred times before it sleeps.</remarks>
internal sealed class ReadPool : IAsyncDisposable
{
    private readonly object _lock = new();
    private readonly Queue<IStorageWork> _queue;
    private readonly int _queuedMax;
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _running;
    private bool _stopping;

    public ReadPool(int threads, int queuedMax)
    {
        _queuedMax = queuedMax;
        _queue = new Queue<IStorageWork>(queuedMax);
        _running = threads;
        for (var i = 0; i < threads; i++)
        {
            new Thread(Run) { IsBackground = true, Name = $"storage read {i}" }.Start();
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
            Monitor.Pulse(_lock);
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

        await _stopped.Task;
    }

    private void Run()
    {
        while (TryTake(out var work))
        {
            work.Run();
        }

        if (Interlocked.Decrement(ref _running) == 0)
        {
            _stopped.TrySetResult();
        }
    }

    private bool TryTake(out IStorageWork work)
    {
        lock (_lock)
        {
            while (!_queue.TryDequeue(out work!))
            {
                if (_stopping)
                {
                    return false;
                }

                Monitor.Wait(_lock);
            }

            return true;
        }
    }
}
