namespace Coterie.Cluster.Transport;

/// <summary>
/// Blocks messages with data, votes or metadata, in both directions, while this node's store may be an earlier copy. It is open by default.
/// See docs/decisions/0046-old-disks.md.
/// </summary>
public sealed class StoreGate
{
    private static readonly Rule Open = new(new HashSet<NodeId>());

    private volatile Rule _rule = Open;

    /// <summary>Closes the gate to all nodes, including this one.</summary>
    public void Close() => _rule = Open with { IsClosedToAll = true };

    /// <summary>Like <see cref="Close"/>, and also stops heartbeats, so that the other nodes treat this one as down.</summary>
    /// <param name="mayPull">Whether this node may still fetch metadata, because its log is known to be a prefix of the cluster's.</param>
    public void Hold(bool mayPull) => _rule = Open with { IsClosedToAll = true, IsHeld = true, MayPull = mayPull };

    public void OpenExceptTo(IReadOnlySet<NodeId> peers) => _rule = peers.Count == 0 ? Open : new Rule(peers);

    internal bool MaySend(NodeId peer, Verb verb) => MayHandle(peer, verb) || (verb == Verb.MetadataPull && _rule.MayPull);

    internal bool MayHandle(NodeId peer, Verb verb)
    {
        var rule = _rule;
        return ReferenceEquals(rule, Open) || verb switch
        {
            Verb.StorePosition or Verb.FindMember or Verb.Question => true,

            // Always allowed, because a node sends this request only to itself, and cannot start without the answer.
            Verb.HintRead => true,
            Verb.Heartbeat or Verb.Hearsay => !rule.IsHeld,

            // An empty node chooses from the answers where it fetches its metadata.
            Verb.Hello => !rule.IsClosedToAll,
            _ => !rule.IsClosedToAll && !rule.ClosedTo.Contains(peer),
        };
    }

    private sealed record Rule(IReadOnlySet<NodeId> ClosedTo, bool IsClosedToAll = false, bool IsHeld = false, bool MayPull = false);
}
