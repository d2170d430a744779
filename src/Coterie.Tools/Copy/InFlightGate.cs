namespace Coterie.Tools.Copy;

/// <summary>Backpressure for a single producer: limits the items and bytes in flight. An oversized item is admitted when nothing else is in flight.</summary>
internal sealed class InFlightGate(int countMax, long bytesMax)
{
    private readonly Lock _gate = new();
    private int _count;
    private long _bytes;
    private TaskCompletionSource? _waiting;
    private Func<bool>? _isEnough;

    public Task EnterAsync(int count, int bytes) => WaitAsync(() => _count == 0 || (_count + count <= countMax && _bytes + bytes <= bytesMax), count, bytes);

    public void Leave(int count, int bytes)
    {
        TaskCompletionSource? released = null;
        lock (_gate)
        {
            _count -= count;
            _bytes -= bytes;
            if (_waiting is not null && _isEnough!())
            {
                (released, _waiting) = (_waiting, null);
            }
        }

        released?.SetResult();
    }

    /// <summary>Waits until nothing is in flight.</summary>
    public Task DrainAsync() => WaitAsync(() => _count == 0, count: 0, bytes: 0);

    private async Task WaitAsync(Func<bool> isEnough, int count, int bytes)
    {
        Task? waiting = null;
        lock (_gate)
        {
            if (!isEnough())
            {
                _isEnough = isEnough;
                _waiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                waiting = _waiting.Task;
            }
        }

        if (waiting is not null)
        {
            await waiting;
        }

        // The capacity need not be checked again after the wait: there is only one producer, and Leave only frees capacity.
        lock (_gate)
        {
            _count += count;
            _bytes += bytes;
        }
    }
}
