using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>A token range of one keyspace, with its replicas.</summary>
/// <param name="End">The range's last token. It starts after the end of the previous range.</param>
/// <param name="Present">The current replicas, in placement order.</param>
/// <param name="ToCome">The replicas after the pending move; null if they do not change.</param>
/// <param name="Step">The progress of the move; null if the range is not moving.</param>
/// <param name="Tenure">The period during which the range has had the same replicas.</param>
public sealed record PlacedRange(Token End, IReadOnlyList<NodeInfo> Present, IReadOnlyList<NodeInfo>? ToCome, RingStep? Step, Tenure Tenure)
{
    /// <summary>The Raft group that owns the range; null in a leaderless keyspace.</summary>
    public (GroupId Id, RaftRoster Roster)? Group { get; init; }

    /// <summary>Whether the range's move is waiting for an unreachable node while other ranges proceed.</summary>
    public bool IsHeldBack { get; init; }

    /// <summary>The range's final replicas, if it first moves without one of them that is unreachable; otherwise null.</summary>
    public IReadOnlyList<NodeInfo>? Later { get; init; }

    /// <summary>
    /// The move as seen within each data centre that has replicas before and after it, and whose replicas change. Each must meet the rules
    /// of a move on its own, because a write at LOCAL_QUORUM may have reached only a minority of all replicas.
    /// </summary>
    public IEnumerable<PlacedRange> LocalMoves => ToCome is null || !CountsByDatacenter ? [] :
        from coming in ToCome.GroupBy(static node => node.Datacenter)
        let present = Present.Where(node => node.Datacenter == coming.Key).ToList()
        where present.Count > 0 && !AreSame(present, [.. coming])
        select new PlacedRange(End, present, [.. coming], Step, Tenure);

    /// <summary>Whether the keyspace has a replication factor for each data centre.</summary>
    internal bool CountsByDatacenter { get; init; }

    /// <summary>All ranges of a keyspace in token order; the last ends at the end of the ring. Empty before bootstrap.</summary>
    public static IReadOnlyList<PlacedRange> AllOf(ClusterMetadata metadata, KeyspaceSchema keyspace)
    {
        if (keyspace.IsLeaderBased)
        {
            return metadata.Ring.Leaders is { } layout && layout.Keyspaces.TryGetValue(keyspace.Name, out var spans)
                ? [.. spans.Select(span => Of(span, layout.Groups[span.Group], metadata.Nodes))]
                : [.. AllOf(metadata.Nodes.Values, keyspace.Replication).Select(WithGroup)];
        }

        var present = new Placement(metadata.Nodes.Values, keyspace.Replication);
        if (present.Ring.IsEmpty)
        {
            return [];
        }

        var change = metadata.Ring.Change;
        var toCome = change is null ? null : new Placement(change.NodesToCome(metadata.Nodes.Values), change.ReplicationOf(keyspace));
        var reachable = change is null || change.Absent.IsEmpty
            ? null
            : new Placement(change.NodesToCome(metadata.Nodes.Values).Where(node => !change.Absent.Contains(node.Id)), change.ReplicationOf(keyspace));
        var tenures = metadata.Ring.TenuresOf(keyspace.Name);
        IEnumerable<Token> ends = present.Ring.Select(static place => place.Token);
        ends = ends.Concat(toCome?.Ring.Select(static place => place.Token) ?? []).Concat(tenures.Ends).Append(new Token(long.MaxValue));
        var byDatacenter = (change?.ReplicationOf(keyspace) ?? keyspace.Replication) is NetworkTopologyStrategy;
        return
        [
            .. from end in ends.Distinct().Order()
               let range = Of(end, present, toCome, metadata, tenures.Of(end)) with { CountsByDatacenter = byDatacenter }
               select reachable is null ? range : AbsentReplicas.Avoid(range, reachable, metadata),
        ];
    }

    /// <summary>All ranges of a ring in which no range has ever moved.</summary>
    public static IReadOnlyList<PlacedRange> AllOf(IEnumerable<NodeInfo> nodes, ReplicationStrategy strategy)
    {
        var placement = new Placement(nodes, strategy);
        return placement.Ring.IsEmpty ? [] : [.. placement.Ring.Select(static place => place.Token)
            .Append(new Token(long.MaxValue)).Distinct()
            .Select(end => new PlacedRange(end, placement.ReplicasAt(placement.PlaceOf(end)), null, null, Tenure.First))];
    }

    /// <summary>Returns the nodes with the given tokens and racks.</summary>
    internal static IEnumerable<NodeInfo> WithPlaces(
        IEnumerable<NodeInfo> nodes, ImmutableSortedDictionary<NodeId, ImmutableArray<Token>> tokens, ImmutableSortedDictionary<NodeId, string> racks) =>
        nodes.Select(node => node with { Tokens = tokens.GetValueOrDefault(node.Id, []), Rack = racks.GetValueOrDefault(node.Id, node.Rack) });

    private static PlacedRange WithGroup(PlacedRange range)
    {
        var nodes = range.Present.Select(static node => node.Id).ToList();
        return range with { Group = (GroupId.Of(nodes), RaftRoster.Of(nodes)) };
    }

    private static PlacedRange Of(GroupSpan span, RaftRoster roster, ImmutableSortedDictionary<NodeId, NodeInfo> nodes)
    {
        var toCome = roster.IsMoving ? roster.In(roster.ToCome).Select(node => nodes[node]).ToList() : null;
        return new PlacedRange(span.End, [.. roster.In(roster.Present).Select(node => nodes[node])], toCome, toCome is null ? null : RingStep.Filling, Tenure.First) { Group = (span.Group, roster) };
    }

    private static PlacedRange Of(Token end, Placement present, Placement? toCome, ClusterMetadata metadata, Tenure tenure)
    {
        var now = tenure.HeldBack is { } held ? Nodes(held.Present) : present.ReplicasAt(present.PlaceOf(end));
        var next = toCome?.ReplicasAt(toCome.PlaceOf(end)) ?? (tenure.HeldBack is { } late ? Nodes(late.ToCome) : null);
        var change = metadata.Ring.Change;
        return next is null || AreSame(now, next)
            ? new PlacedRange(end, now, null, null, tenure)
            : new PlacedRange(end, now, next, change?.Step ?? RingStep.Filling, tenure) { IsHeldBack = change is null };

        List<NodeInfo> Nodes(ImmutableArray<NodeId> ids) => [.. ids.Select(id => metadata.Nodes[id])];
    }

    private static bool AreSame(List<NodeInfo> some, List<NodeInfo> others) => some.Count == others.Count && some.TrueForAll(one => others.Exists(other => other.Id == one.Id));
}
