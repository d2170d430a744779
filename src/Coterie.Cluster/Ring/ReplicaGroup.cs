using System.Collections.Immutable;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Ring;

/// <summary>
/// The token ranges of a keyspace that have always had the same set of replicas. It is the unit that two replicas compare in a repair
/// exchange, and has its own purge horizon. While ranges move, their future replicas are included. Immutable.
/// </summary>
/// <param name="Nodes">The replicas, sorted by id so that every node derives the same group name.</param>
/// <param name="Ranges">The ranges in token order, with adjacent ones merged.</param>
public sealed record ReplicaGroup(ImmutableArray<NodeId> Nodes, ImmutableArray<TokenSpan> Ranges)
{
    /// <summary>The period during which these replicas have held the ranges.</summary>
    public Tenure Tenure { get; init; } = Tenure.First;

    /// <summary>The nodes that are becoming replicas of the ranges.</summary>
    public ImmutableArray<NodeId> Joining { get; init; } = [];

    /// <summary>The nodes that are ceasing to be replicas of the ranges.</summary>
    public ImmutableArray<NodeId> Leaving { get; init; } = [];

    /// <summary>The replicas without those that are only becoming one.</summary>
    public ImmutableArray<NodeId> Present => Nodes.RemoveRange(Joining);

    /// <summary>The replicas that are permanently lost.</summary>
    public ImmutableArray<NodeId> Gone { get; init; } = [];

    /// <inheritdoc cref="PlacedRange.LocalMoves"/>
    public ImmutableArray<ReplicaGroup> LocalMoves { get; init; } = [];

    /// <inheritdoc cref="RangeReplicas.Receiving"/>
    /// <remarks>Repair reads this for every replica pair after each comparison, so it does not allocate in a usual move.</remarks>
    public ImmutableArray<NodeId> Receiving => LosesCopies ? Nodes.RemoveRange(Leaving) : Joining;

    /// <summary>Whether the ranges are moving to other replicas.</summary>
    public bool IsMoving => !Joining.IsEmpty || !Leaving.IsEmpty;

    /// <summary>The current step of the move; null if the ranges are not moving.</summary>
    public RingStep? Step { get; init; }

    /// <summary>Whether the move is suspended for an unreachable node while other ranges proceed.</summary>
    public bool IsHeldBack { get; init; }

    /// <summary>An identifier that no other group has or will ever have.</summary>
    public UInt128 Name { get; private init; } = Tenure.NameOf(Nodes);

    /// <summary>Whether the move leaves fewer copies, in all or in a data centre that keeps some.</summary>
    private bool LosesCopies => Joining.Length < Leaving.Length || LocalMoves.Any(static move => move.LosesCopies);

    public bool Contains(NodeId node) => Nodes.Contains(node);

    public bool Contains(Token token) => Ranges.Any(range => range.Contains(token));

    /// <summary>Whether the ranges include any token above <paramref name="after"/> and up to <paramref name="end"/>.</summary>
    public bool Overlaps(Token after, Token end)
    {
        foreach (var range in Ranges)
        {
            if (range.Start.Value < end.Value && range.End.Value > after.Value)
            {
                return true;
            }
        }

        return false;
    }

    /// <inheritdoc cref="RangeReplicas.IsBlockedBy"/>
    public bool IsBlockedBy(ImmutableSortedSet<NodeId> absent, ImmutableSortedSet<NodeId> gone) =>
        new RangeReplicas([.. Nodes.Except(Joining)], [.. Nodes.Except(Leaving)], Step).IsBlockedBy(absent, gone)
        || LocalMoves.Any(move => move.IsBlockedBy(absent, gone));

    /// <summary>Whether the node is a replica, however a move of the ranges ends.</summary>
    public bool Stays(NodeId node) => Contains(node) && !Joining.Contains(node) && !Leaving.Contains(node);

    /// <summary>The Raft group id.</summary>
    public GroupId Id { get; init; } = GroupId.Of(Nodes);

    /// <summary>The Raft membership, if the keyspace is leader-based.</summary>
    public RaftRoster Roster { get; init; } = RaftRoster.Of(Nodes);

    /// <summary>The peers that a replica must still repair with to have all acknowledged writes, given the peers it has repaired with since it started empty or
    /// lost data. Empty if the replica has all those writes.</summary>
    /// <remarks>A replica that lost writes needs all peers, because a write that it acknowledged may survive on only one of them. A new replica has
    /// acknowledged nothing, so it needs a majority, plus the leaving replicas for data that only they have. The same suffices for a remaining replica when the
    /// replication factor drops. Both also need a majority in their own data centre. A new replica never needs another new one.</remarks>
    /// <param name="hasLost">Whether the replica has lost writes. If null, a loss is assumed unless the replica is new.</param>
    public ImmutableArray<NodeId> Missing(NodeId self, ImmutableArray<NodeId> exchanged, bool? hasLost = null)
    {
        var isNew = Joining.Contains(self);
        var sources = Nodes.Where(node => node != self && !Joining.Contains(node) && !Gone.Contains(node)).ToList();
        var missing = sources.Where(node => !exchanged.Contains(node)).ToImmutableArray();
        if ((hasLost ?? !isNew) || missing.Any(Leaving.Contains))
        {
            return missing;
        }

        var needed = Math.Min(sources.Count, ReplicaCounts.Majority(Nodes.Length - Joining.Length) - (isNew ? 0 : 1));
        return sources.Count - missing.Length < needed ? missing
            : LocalMoves.FirstOrDefault(move => move.Contains(self))?.Missing(self, exchanged, hasLost: false) ?? [];
    }

    /// <summary>Whether a comparison of a node with a replica that lacks writes is not to count until that replica is refilled.</summary>
    /// <remarks>
    /// A new replica compares with only a majority, which has every acknowledged write only if none of its members has lost one. This wait
    /// cannot form a cycle, because a refill needs no new replica.
    /// </remarks>
    public bool AwaitsRefill(NodeId node, NodeId incomplete) =>
        Joining.Contains(node) && !Joining.Contains(incomplete) && !Missing(incomplete, []).IsEmpty;

    /// <param name="gone">The nodes that are permanently lost.</param>
    internal static ImmutableArray<ReplicaGroup> Of(IReadOnlyList<PlacedRange> ranges, ImmutableSortedSet<NodeId> gone)
    {
        var groups = new Dictionary<(NodeSequence Nodes, UInt128 Tenure, GroupId? Id), (ReplicaGroup Group, List<TokenSpan> Spans)>();
        var start = Token.Minimum;
        foreach (var range in ranges)
        {
            var nodes = NodesOf(range);
            var key = (new NodeSequence(nodes), range.Tenure.Name, range.Group?.Id);
            if (!groups.TryGetValue(key, out var group))
            {
                groups[key] = group = (Of(range, gone), []);
            }

            if (group.Spans.Count > 0 && group.Spans[^1].End == start)
            {
                group.Spans[^1] = group.Spans[^1] with { End = range.End };
            }
            else
            {
                group.Spans.Add(new TokenSpan(start, range.End));
            }

            start = range.End;
        }

        return [.. groups.OrderBy(static pair => SortKey(pair.Value.Group, pair.Key.Id), StringComparer.Ordinal)
            .Select(static pair => pair.Value.Group with { Ranges = [.. pair.Value.Spans] })];

        static string SortKey(ReplicaGroup group, GroupId? id) =>
            FormattableString.Invariant($"{string.Join(' ', group.Nodes)} {group.Tenure.Name:x32} {id}");
    }

    /// <summary>The range's current and future replicas, sorted by id.</summary>
    private static List<NodeInfo> NodesOf(PlacedRange range)
    {
        var nodes = (range.ToCome is null ? range.Present : range.Present.UnionBy(range.ToCome, static node => node.Id)).ToList();
        nodes.Sort(static (one, other) => one.Id.CompareTo(other.Id));
        return nodes;
    }

    private static ReplicaGroup Of(PlacedRange range, ImmutableSortedSet<NodeId> gone)
    {
        ImmutableArray<NodeId> nodes = [.. NodesOf(range).Select(static node => node.Id)];
        var group = new ReplicaGroup(nodes, [])
        {
            Tenure = range.Tenure,
            Joining = [.. nodes.Where(node => range.Present.All(other => other.Id != node))],
            Leaving = range.ToCome is null ? [] : [.. nodes.Where(node => range.ToCome.All(other => other.Id != node))],
            Gone = [.. nodes.Where(gone.Contains)],
            LocalMoves = [.. range.LocalMoves.Select(move => Of(move, gone))],
            Step = range.Step,
            IsHeldBack = range.IsHeldBack,
        };
        group = range.Tenure.Name == 0 ? group : group with { Name = range.Tenure.Name };
        return range.Group is { } known ? group with { Id = known.Id, Roster = known.Roster } : group;
    }
}

/// <summary>The tokens t with <see cref="Start"/> &lt; t ≤ <see cref="End"/>. Never wraps.</summary>
public readonly record struct TokenSpan(Token Start, Token End)
{
    public bool Contains(Token token) => token.Value > Start.Value && token.Value <= End.Value;
}
