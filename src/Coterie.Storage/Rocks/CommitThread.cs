using System.Threading.Tasks.Sources;
using Coterie.Model.Threading;

namespace Coterie.Storage.Rocks;

/// <summary>The single thread that writes batches and waits for fsync, one at a time. Awaiting a commit does not allocate.</summary>
/// <remarks>
/// The writer loop resumes on this thread: it notifies the writes and submits the next batch, so the next fsync starts without a context
/// switch. The writes' callbacks must therefore be short, as their contract requires. The thread is an <see cref="EventLoop"/>, so it
/// also sends the replies. It waits on an event, because SemaphoreSlim spins and yields a hundred times before it sleeps.
/// </remarks>
internal sealed class CommitThread : IValueTaskSource, IEventSource, IAsyncDisposable
{
    /// <summary>While the next batch waits, this thread runs at most so many continuations itself. More go to the thread pool.</summary>
    private const int ReadyMax = 64;

    private readonly AutoResetEvent _given = new(false);
    private readonly EventLoop _loop;
    private readonly Func<StorageBatch, Exception?> _commit;
    private readonly Action _idle;
    private readonly TimeSpan _idleAfter;
    private ManualResetValueTaskSourceCore<bool> _done;
    private StorageBatch? _batch;
    private int _busy;
    private bool _isIdle = true;
    private volatile bool _stopping;

    /// <param name="commit">Makes a batch durable, or returns the error. Called on the commit thread; must not throw.</param>
    /// <param name="idle">Called once on the commit thread when commits have paused; must not throw.</param>
    /// <param name="idleAfter">The time without commits after which the idle callback runs.</param>
    public CommitThread(Func<StorageBatch, Exception?> commit, Action idle, TimeSpan idleAfter)
    {
        _commit = commit;
        _idle = idle;
        _idleAfter = idleAfter;
        _loop = new EventLoop(this, "storage commit");
        _loop.Start();
    }

    public ValueTask CommitAsync(StorageBatch batch)
    {
        Check.That(Interlocked.Exchange(ref _busy, 1) == 0, "one commit at a time");
        _done.Reset();
        Volatile.Write(ref _batch, batch);
        _given.Set();
        return new ValueTask(this, _done.Version);
    }

    /// <summary>Completes after the commit in progress, if any, has ended.</summary>
    public async ValueTask DisposeAsync()
    {
        _stopping = true;
        _given.Set();
        await _loop.Ended;
        _given.Dispose();
    }

    void IValueTaskSource.GetResult(short token) => _done.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _done.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _done.OnCompleted(continuation, state, token, flags);

    bool IEventSource.Poll(bool mayBlock)
    {
        if (!_given.WaitOne(!mayBlock ? TimeSpan.Zero : _isIdle ? Timeout.InfiniteTimeSpan : _idleAfter))
        {
            if (mayBlock)
            {
                _isIdle = true;
                _idle();
            }

            return true;
        }

        _isIdle = false;
        if (Interlocked.Exchange(ref _batch, null) is { } batch)
        {
            // No continuation may wait for an fsync.
            _loop.HandOver();
            Complete(_commit(batch));
        }

        if (Volatile.Read(ref _batch) is null)
        {
            // One signal may stand for both a batch and the stop request.
            return !_stopping;
        }

        if (_loop.Ready > ReadyMax)
        {
            _loop.HandOver();
        }

        return true;
    }

    private void Complete(Exception? failure)
    {
        // Clears the flag before resuming the caller, whose continuation may submit the next batch inline.
        Volatile.Write(ref _busy, 0);
        if (failure is null)
        {
            _done.SetResult(true);
        }
        else
        {
            _done.SetException(failure);
        }
    }
}
