using System.Diagnostics;

namespace Coterie.Clients.Blocking;

/// <summary>Runs actions one at a time, outside the thread pool. Its thread starts when there is work, and ends when it is idle.</summary>
internal sealed class WorkerThread(string name, SynchronizationContext? context = null)
{
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The pending actions, by due time and then in the order of posting. It is also the monitor that guards the other fields.
    /// </summary>
    private readonly PriorityQueue<Action, (TimeSpan Due, long Number)> _queue = new();
    private long _posted;
    private bool _isRunning;

    private static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <param name="action">It must not throw.</param>
    public void Post(Action action, TimeSpan delay = default)
    {
        lock (_queue)
        {
            _queue.Enqueue(action, (Now + delay, _posted++));
            Monitor.Pulse(_queue);
            if (!_isRunning)
            {
                new Thread(Run) { Name = name, IsBackground = true }.UnsafeStart();
                _isRunning = true;
            }
        }
    }

    /// <summary>
    /// Runs a call that may block. The task's continuations run on this thread, because running them asynchronously would need the thread
    /// pool.
    /// </summary>
    public Task<T> CallAsync<T>(Func<T> call)
    {
        var result = new TaskCompletionSource<T>();
        Post(() =>
        {
            try
            {
                result.SetResult(call());
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        });
        return result.Task;
    }

    private void Run()
    {
        SynchronizationContext.SetSynchronizationContext(context);
        while (Take() is { } action)
        {
            action();
        }
    }

    private Action? Take()
    {
        lock (_queue)
        {
            if (_queue.Count == 0)
            {
                Monitor.Wait(_queue, IdleMax);
            }

            while (_queue.TryPeek(out _, out var next))
            {
                var wait = next.Due - Now;
                if (wait <= TimeSpan.Zero)
                {
                    return _queue.Dequeue();
                }

                Monitor.Wait(_queue, (int)Math.Ceiling(wait.TotalMilliseconds));
            }

            _isRunning = false;
            return null;
        }
    }
}
