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

    /// <summary>The range's final replicas, if it first moves to a substitute because one of them is unreachable; otherwise null.</summary>
    public IReadOnlyList<NodeInfo>? Later { get; init; }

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
        var substitutes = change is null || change.Absent.IsEmpty
            ? null
            : new Placement(change.NodesToCome(metadata.Nodes.Values).Where(node => !change.Absent.Contains(node.Id)), change.ReplicationOf(keyspace));
        var tenures = metadata.Ring.TenuresOf(keyspace.Name);
        IEnumerable<Token> ends = present.Ring.Select(static place => place.Token);
        ends = ends.Concat(toCome?.Ring.Select(static place => place.Token) ?? []).Concat(tenures.Ends).Append(new Token(long.MaxValue));
        return [.. ends.Distinct().Order().Select(end => Of(end, present, toCome, substitutes, metadata, tenures.Of(end)))];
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

    private static PlacedRange Of(Token end, Placement present, Placement? toCome, Placement? substitutes, ClusterMetadata metadata, Tenure tenure)
    {
        var now = tenure.HeldBack is { } held ? Nodes(held.Present) : present.ReplicasAt(present.PlaceOf(end));
        var next = toCome?.ReplicasAt(toCome.PlaceOf(end)) ?? (tenure.HeldBack is { } late ? Nodes(late.ToCome) : null);
        if (next is null || AreSame(now, next))
        {
            return new PlacedRange(end, now, null, null, tenure);
        }

        var range = new PlacedRange(end, now, next, RingStep.Filling, tenure);
        if (metadata.Ring.Change is not { } change || substitutes is null || !Waits(range))
        {
            return metadata.Ring.Change is { } going ? range with { Step = going.Step } : range with { IsHeldBack = true };
        }

        // This move is blocked by an unreachable node. If a replica is leaving, move the range to a substitute for now, so that the replica need not wait.
        var stay = now.FindAll(node => change.Tokens.ContainsKey(node.Id));
        var heirs = substitutes.Ring.IsEmpty ? [] : next.Concat(substitutes.ReplicasAt(substitutes.PlaceOf(end))).Where(node => !change.Absent.Contains(node.Id));
        var detour = range with { ToCome = [.. stay.Concat(heirs).DistinctBy(static node => node.Machine).Take(next.Count)], Later = next, Step = change.Step };
        return stay.Count < now.Count && detour.ToCome.Count == next.Count && !Waits(detour) ? detour : range with { IsHeldBack = true };

        bool Waits(PlacedRange moving) => RangeReplicas.Of(moving).IsBlockedBy(change.Absent, change.Gone, change.Absent);

        List<NodeInfo> Nodes(ImmutableArray<NodeId> ids) => [.. ids.Select(id => metadata.Nodes[id])];
    }

    private static bool AreSame(List<NodeInfo> some, List<NodeInfo> others) => some.Count == others.Count && some.TrueForAll(one => others.Exists(other => other.Id == one.Id));
}
