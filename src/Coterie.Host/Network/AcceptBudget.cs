namespace Coterie.Host.Network;

/// <summary>
/// Limits the accepted sockets that the whole process may have open, to reserve file descriptors for the log, the tables and peer
/// connections. At the limit, clients wait in the kernel's accept queue until a socket closes.
/// </summary>
internal sealed class AcceptBudget(int most)
{
    private int _open;

    public bool IsUsedUp => Volatile.Read(ref _open) >= most;

    public void Opened() => Interlocked.Increment(ref _open);

    public void Closed() => Interlocked.Decrement(ref _open);
}
