namespace Coterie.Storage.Rocks;

/// <summary>
/// Keeps the native database open while it is in use, because reading freed memory would crash the process. Entering and leaving cost one
/// interlocked operation each.
/// </summary>
internal sealed class ReaderGate
{
    // The lowest bit is set once CloseAsync is called; the higher bits count the current users.
    private const int Closed = 1;
    private const int One = 2;

    private readonly TaskCompletionSource _empty = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _state;

    public bool TryEnter()
    {
        if ((Interlocked.Add(ref _state, One) & Closed) == 0)
        {
            return true;
        }

        Leave();
        return false;
    }

    public void Leave()
    {
        if (Interlocked.Add(ref _state, -One) == Closed)
        {
            _empty.TrySetResult();
        }
    }

    /// <summary>Rejects new users, and completes when the last one has left.</summary>
    public Task CloseAsync()
    {
        if (Interlocked.Or(ref _state, Closed) is 0 or Closed)
        {
            _empty.TrySetResult();
        }

        return _empty.Task;
    }
}
