namespace Coterie.Model.Threading;

/// <summary>An allocation-free async auto-reset event for one waiting loop. Repeated sets count as one.</summary>
/// <remarks>Invariant: one waiter at a time. A semaphore would count signals and allocate; a channel would hold items.</remarks>
public sealed class AsyncSignal
{
    private const int Idle = 0;
    private const int Signalled = 1;
    private const int Waiting = 2;

    private readonly Completion<bool> _completion = new();
    private int _state;

    /// <summary>Waits for a signal. Returns false if it was set already.</summary>
    public ValueTask<bool> WaitAsync()
    {
        var signal = _completion.Next();
        if (Interlocked.CompareExchange(ref _state, Waiting, Idle) == Idle)
        {
            return signal;
        }

        // A full fence: the caller must see all that was written before a Set that found the signal already set.
        Interlocked.Exchange(ref _state, Idle);
        return new ValueTask<bool>(false);
    }

    public void Set()
    {
        if (Interlocked.CompareExchange(ref _state, Signalled, Idle) == Waiting
            && Interlocked.CompareExchange(ref _state, Idle, Waiting) == Waiting)
        {
            _completion.SetResult(true);
        }
    }
}
