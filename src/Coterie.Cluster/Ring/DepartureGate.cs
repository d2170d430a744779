namespace Coterie.Cluster.Ring;

/// <summary>
/// A gate that is closed while a leaving node hands over its last hints and batches. The node then accepts no requests and no batches.
/// </summary>
public sealed class DepartureGate
{
    private volatile bool _isClosed;

    public bool IsClosed
    {
        get => _isClosed;
        set => _isClosed = value;
    }
}
