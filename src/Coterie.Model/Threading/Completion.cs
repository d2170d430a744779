using System.Threading.Tasks.Sources;

namespace Coterie.Model.Threading;

/// <summary>
/// A reusable source of a <see cref="ValueTask{T}"/>. Its continuation never runs inside <see cref="SetResult"/>. It runs later on the same
/// thread if that belongs to an <see cref="EventLoop"/>, and otherwise on the awaiter's scheduler.
/// </summary>
public sealed class Completion<T> : IValueTaskSource<T>, IThreadPoolWorkItem
{
    private ManualResetValueTaskSourceCore<T> _core;
    private T? _result;
    private volatile bool _isAwaited;

    public short Version => _core.Version;

    public void Reset()
    {
        _isAwaited = false;
        _core.Reset();
    }

    /// <summary>Resets the source, and returns a task for its next result.</summary>
    public ValueTask<T> Next()
    {
        Reset();
        return new ValueTask<T>(this, Version);
    }

    public void SetResult(T result)
    {
        _result = result;

        // A result that is not awaited yet is set at once, so that its caller continues without waiting.
        if (!_isAwaited || !EventLoop.TryQueue(this))
        {
            Complete(asynchronously: true);
        }
    }

    public T GetResult(short token) => _core.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        _isAwaited = true;
        _core.OnCompleted(continuation, state, token, flags);
    }

    void IThreadPoolWorkItem.Execute() => Complete(asynchronously: false);

    private void Complete(bool asynchronously)
    {
        var result = _result!;
        _result = default;
        _core.RunContinuationsAsynchronously = asynchronously;
        _core.SetResult(result);
    }
}
