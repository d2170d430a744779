using System.Collections.Concurrent;

namespace Coterie.Cluster.Transport;

/// <summary>The highest metadata epoch seen from each peer, on any connection. Epochs only rise, so the highest is the latest.</summary>
internal sealed class PeerEpochs
{
    private readonly ConcurrentDictionary<NodeId, Epoch> _epochs = new();

    /// <summary>Called only when the epoch seen on a connection changes, not for each frame.</summary>
    public void Record(NodeId peer, Epoch epoch) => _epochs.AddOrUpdate(peer, static (_, now) => now, static (_, before, now) => now > before ? now : before, epoch);

    /// <summary>Call it if the peer's epoch is not one of this node's log, so that no catch-up waits for it.</summary>
    public void Forget(NodeId peer) => _epochs.TryRemove(peer, out _);

    /// <summary>The peer with the highest epoch; the default value if no peer has reported one.</summary>
    public (NodeId Peer, Epoch Epoch) Latest => _epochs.Select(static one => (one.Key, one.Value)).DefaultIfEmpty().MaxBy(static one => one.Value);

    /// <summary>The peer's epoch; null if it has reported none since this node started.</summary>
    public Epoch? Of(NodeId peer) => _epochs.TryGetValue(peer, out var epoch) ? epoch : null;
}
