namespace Coterie.Cluster.Transport;

/// <summary>
/// Blocks messages with data or votes, in both directions, while this node's store may be an earlier copy. It is open by default.
/// See docs/decisions/0046-old-disks.md.
/// </summary>
public sealed class StoreGate
{
    private static readonly Rule Open = new(IsClosedToAll: false, IsOld: false, new HashSet<NodeId>());

    private volatile Rule _rule = Open;

    /// <summary>Closes the gate to all nodes, including this one.</summary>
    public void Close() => _rule = Open with { IsClosedToAll = true };

    /// <summary>Like <see cref="Close"/>, and also stops heartbeats, so that the other nodes treat this one as down.</summary>
    public void CloseForOldStore() => _rule = Open with { IsClosedToAll = true, IsOld = true };

    public void OpenExceptTo(IReadOnlySet<NodeId> peers) => _rule = peers.Count == 0 ? Open : Open with { ClosedTo = peers };

    internal bool Allows(NodeId peer, Verb verb)
    {
        var rule = _rule;
        return ReferenceEquals(rule, Open) || verb switch
        {
            Verb.StorePosition or Verb.Hello or Verb.FindMember or Verb.Question or Verb.MetadataCommit or Verb.MetadataPull => true,

            // Always allowed, because a node sends this request only to itself, and cannot start without the answer.
            Verb.HintRead => true,
            Verb.Heartbeat or Verb.Hearsay or Verb.Join => !rule.IsOld,
            _ => !rule.IsClosedToAll && !rule.ClosedTo.Contains(peer),
        };
    }

    private sealed record Rule(bool IsClosedToAll, bool IsOld, IReadOnlySet<NodeId> ClosedTo);
}
