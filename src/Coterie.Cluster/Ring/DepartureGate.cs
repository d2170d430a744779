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

    /// <summary>The message with which new client requests are refused; null while they are served.</summary>
    public string? Refusal => _isClosed ? "This node is leaving the cluster and runs no new requests: use another node" : null;
}
