using System.Collections.Immutable;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Ring;

/// <summary>
/// All token ranges of a keyspace that have been kept by the same replicas all along, in whatever order of placement: what two replicas compare in one
/// exchange, and what has a horizon of its own. While ranges move, those that will keep them are replicas, too. Immutable.
/// </summary>
/// <param name="Nodes">The replicas, in order of their ids, so that every node names a group alike.</param>
/// <param name="Ranges">In order of tokens; neighbours are joined.</param>
public sealed record ReplicaGroup(ImmutableArray<NodeId> Nodes, ImmutableArray<TokenSpan> Ranges)
{
    /// <summary>Since when.</summary>
    public Tenure Tenure { get; init; } = Tenure.First;

    /// <summary>Those of them that will keep the ranges and have not kept them yet.</summary>
    public ImmutableArray<NodeId> Joining { get; init; } = [];

    /// <summary>Those of them that will not keep the ranges any more.</summary>
    public ImmutableArray<NodeId> Leaving { get; init; } = [];

    /// <summary>Those of them that will not come back.</summary>
    public ImmutableArray<NodeId> Gone { get; init; } = [];

    /// <summary>Who keeps its ranges, and who will.</summary>
    public RangeKeepers Keepers => new([.. Nodes.Except(Joining)], [.. Nodes.Except(Leaving)], null);

    /// <inheritdoc cref="RangeKeepers.Receiving"/>
    /// <remarks>Not by way of <see cref="Keepers"/>, which allocates: the repair schedule asks for every pair of replicas after each comparison.</remarks>
    public ImmutableArray<NodeId> Receiving => Joining.Length < Leaving.Length ? Nodes.RemoveRange(Leaving) : Joining;

    /// <summary>Its ranges are on their way to other replicas.</summary>
    public bool IsMoving => !Joining.IsEmpty || !Leaving.IsEmpty;

    /// <summary>How far they are; null: they do not move.</summary>
    public RingStep? Step { get; init; }

    /// <summary>They wait for somebody who does not answer, while others take their steps.</summary>
    public bool IsHeldBack { get; init; }

    /// <summary>Of this group and no other, now or ever.</summary>
    public UInt128 Name { get; private init; } = Tenure.NameOf(Nodes);

    public bool Contains(NodeId node) => Nodes.Contains(node);

    /// <summary>Its name among groups that agree by Raft.</summary>
    public GroupId Id { get; init; } = GroupId.Of(Nodes);

    /// <summary>Who sits in it, if it agrees by Raft.</summary>
    public GroupSeats Seats { get; init; } = GroupSeats.Of(Nodes);

    /// <summary>
    /// With whom a replica must still exchange to have everything that a client was told is written, if it has exchanged with these since it had nothing, or had lost something. Empty: it has everything.
    /// </summary>
    /// <remarks>
    /// Who has lost writes had acknowledged some: each may survive on any one of the others, so all of them are needed. Who is new has acknowledged nothing, so a majority has everything that a majority
    /// acknowledged; and from those that leave, whatever else only they have. The same is enough for who stays where there will be fewer copies. Two that are new have nothing to give each other.
    /// </remarks>
    /// <param name="hasLost">The replica has lost writes; null: unless it is new.</param>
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
        return sources.Count - missing.Length >= needed ? [] : missing;
    }

    /// <param name="gone">Nodes that will not come back.</param>
    internal static ImmutableArray<ReplicaGroup> Of(IReadOnlyList<PlacedRange> ranges, ImmutableSortedSet<NodeId> gone)
    {
        var groups = new SortedDictionary<string, (ReplicaGroup Group, List<TokenSpan> Spans)>(StringComparer.Ordinal);
        var start = Token.Minimum;
        foreach (var range in ranges)
        {
            var nodes = range.Present.Concat(range.ToCome ?? []).Select(static node => node.Id).Distinct().Order().ToImmutableArray();
            var name = FormattableString.Invariant($"{string.Join(' ', nodes)} {range.Tenure.Name:x32} {range.Group?.Id}");
            if (!groups.TryGetValue(name, out var group))
            {
                groups[name] = group = (Of(range, nodes, gone), []);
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

        return [.. groups.Values.Select(static group => group.Group with { Ranges = [.. group.Spans] })];
    }

    private static ReplicaGroup Of(PlacedRange range, ImmutableArray<NodeId> nodes, ImmutableSortedSet<NodeId> gone)
    {
        var group = new ReplicaGroup(nodes, [])
        {
            Tenure = range.Tenure,
            Joining = [.. nodes.Where(node => range.Present.All(other => other.Id != node))],
            Leaving = range.ToCome is null ? [] : [.. nodes.Where(node => range.ToCome.All(other => other.Id != node))],
            Gone = [.. nodes.Where(gone.Contains)],
            Step = range.Step,
            IsHeldBack = range.IsHeldBack,
        };
        group = range.Tenure.Name == 0 ? group : group with { Name = range.Tenure.Name };
        return range.Group is { } known ? group with { Id = known.Id, Seats = known.Seats } : group;
    }
}

/// <summary>The tokens t with <see cref="Start"/> &lt; t ≤ <see cref="End"/>. Never wraps.</summary>
public readonly record struct TokenSpan(Token Start, Token End)
{
    public bool Contains(Token token) => token.Value > Start.Value && token.Value <= End.Value;
}
