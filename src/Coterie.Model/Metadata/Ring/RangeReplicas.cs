using System.Collections.Immutable;
using Coterie.Model.Consistency;

namespace Coterie.Model.Metadata.Ring;

/// <summary>The current and pending replicas of a range, sorted by id.</summary>
/// <param name="Present">The replicas in the current ring.</param>
/// <param name="ToCome">The replicas in the pending ring; empty if they do not change.</param>
/// <param name="Step">The progress of the move; null if the range is not moving.</param>
public sealed record RangeReplicas(ImmutableArray<NodeId> Present, ImmutableArray<NodeId> ToCome, RingStep? Step)
{
    /// <summary>The union of the current and pending replicas.</summary>
    public ImmutableArray<NodeId> All { get; } = ToCome.IsEmpty ? Present : [.. Present.Union(ToCome).Order()];

    /// <summary>The replicas that must receive all of the range's data before the move's next step. These are the new replicas and, if the replication factor
    /// falls, also the replicas that stay, since smaller quorums could otherwise miss a write.</summary>
    public IEnumerable<NodeId> Receiving => ToCome.Length < Present.Length ? ToCome : ToCome.Except(Present);

    public static RangeReplicas Of(PlacedRange range) => new(
        Sorted(range.Present), range.ToCome is { } toCome ? Sorted(toCome) : [], range.Step);

    /// <summary>Whether absent nodes block the move's next step. The step needs the outgoing replicas, the receiving replicas, and a majority of the current
    /// replicas, since a majority has every acknowledged quorum write.</summary>
    /// <param name="gone">Permanently dead nodes, which are not waited for.</param>
    public bool IsBlockedBy(ImmutableSortedSet<NodeId> absent, ImmutableSortedSet<NodeId> gone)
    {
        var sources = Present.Count(node => !gone.Contains(node));
        return Receiving.Concat(Present.Except(ToCome).Except(gone)).Any(absent.Contains)
            || Present.Count(node => !gone.Contains(node) && !absent.Contains(node)) < Math.Min(sources, ReplicaCounts.Majority(Present.Length));
    }

    public bool Equals(RangeReplicas? other) => other is not null && Step == other.Step
        && Present.AsSpan().SequenceEqual(other.Present.AsSpan()) && ToCome.AsSpan().SequenceEqual(other.ToCome.AsSpan());

    public override int GetHashCode() => Present.Concat(ToCome).Aggregate((int)(Step ?? 0), HashCode.Combine);

    private static ImmutableArray<NodeId> Sorted(IReadOnlyList<Metadata.NodeInfo> nodes) => [.. nodes.Select(static node => node.Id).Order()];
}
