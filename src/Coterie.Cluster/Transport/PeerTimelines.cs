using System.Collections.Concurrent;

namespace Coterie.Cluster.Transport;

/// <summary>The timeline from each peer's last handshake, and whether it conflicted with this node's.</summary>
public sealed class PeerTimelines
{
    private readonly ConcurrentDictionary<NodeId, (Timeline Timeline, TimelineConflict Conflict)> _peers = new();
    private volatile bool _hasHadConflict;

    /// <summary>Raised when a conflict begins, changes or ends. Handlers must be short.</summary>
    public event Action? Changed;

    /// <summary>The peers that are in conflict with this node, in the order of their ids.</summary>
    public List<(NodeId Peer, TimelineConflict Conflict)> Conflicts =>
        [.. from peer in _peers where peer.Value.Conflict != TimelineConflict.None orderby peer.Key select (peer.Key, peer.Value.Conflict)];

    /// <summary>Null if the peer has sent none: it is empty, runs an earlier version, or has not been met.</summary>
    public Timeline? Of(NodeId peer) => _peers.TryGetValue(peer, out var known) ? known.Timeline : null;

    /// <summary>Records that a peer's log has proved to differ after the handshake. Its connections end with their next frame.</summary>
    public void NoteOtherLog(NodeId peer) => Record(peer, Of(peer).GetValueOrDefault(), TimelineConflict.LogsDiffer);

    /// <summary>It is asked for every frame, so it needs no lookup unless there has been a conflict.</summary>
    internal TimelineConflict ConflictWith(NodeId peer) =>
        _hasHadConflict ? _peers.GetValueOrDefault(peer).Conflict : TimelineConflict.None;

    internal void Record(NodeId peer, Timeline? timeline, TimelineConflict conflict)
    {
        var before = ConflictWith(peer);
        if (conflict != TimelineConflict.None)
        {
            _hasHadConflict = true;
        }

        if (timeline is not { } theirs)
        {
            _peers.TryRemove(peer, out _);
        }
        else if (_peers.ContainsKey(peer) || _peers.Count < 2 * Limits.NodesMax)
        {
            _peers[peer] = (theirs, conflict);
        }

        if (conflict != before)
        {
            Changed?.Invoke();
        }
    }
}
