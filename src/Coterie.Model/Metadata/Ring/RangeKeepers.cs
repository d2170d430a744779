using System.Collections.Immutable;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Who keeps a range, in order of ids.</summary>
/// <param name="Present">Who keeps it by the present ring.</param>
/// <param name="ToCome">Who will, by the ring to come; empty: the same, or nothing is to come.</param>
/// <param name="Step">How far that is; null: the range does not move.</param>
public sealed record RangeKeepers(ImmutableArray<NodeId> Present, ImmutableArray<NodeId> ToCome, RingStep? Step)
{
    /// <summary>All of them.</summary>
    public ImmutableArray<NodeId> All { get; } = ToCome.IsEmpty ? Present : [.. Present.Union(ToCome).Order()];

    /// <summary>
    /// Those that must have everything before the range takes its next step: who is new; and where there will be fewer copies, who stays, too, since fewer are asked from then on.
    /// </summary>
    public IEnumerable<NodeId> Receiving => ToCome.Length < Present.Length ? ToCome : ToCome.Except(Present);

    public static RangeKeepers Of(PlacedRange range) => new(
        Sorted(range.Present), range.ToCome is { } toCome ? Sorted(toCome) : [], range.Step);

    /// <summary>Whether the range cannot take its next step if some nodes do not answer: who gives it up, who must have everything first, or a majority of those that know what was acknowledged.</summary>
    /// <param name="gone">Nodes that will not come back: nobody waits for them.</param>
    /// <param name="late">
    /// Nodes that have been absent for long. If there are to be more copies, and as many as now without theirs, theirs are made when they are back: until then they answer no reads, as if they had lost their disks.
    /// </param>
    public bool Need(ImmutableSortedSet<NodeId> absent, ImmutableSortedSet<NodeId> gone, ImmutableSortedSet<NodeId> late)
    {
        var canBeLate = ToCome.Count(node => !late.Contains(node)) >= Present.Length;
        var receiving = Receiving.Where(node => !canBeLate || Present.Contains(node) || !late.Contains(node));
        var sources = Present.Count(node => !gone.Contains(node));
        return receiving.Concat(Present.Except(ToCome).Except(gone)).Any(absent.Contains)
            || Present.Count(node => !gone.Contains(node) && !absent.Contains(node)) < Math.Min(sources, ReplicaCounts.Majority(Present.Length));
    }

    public bool Equals(RangeKeepers? other) => other is not null && Step == other.Step
        && Present.AsSpan().SequenceEqual(other.Present.AsSpan()) && ToCome.AsSpan().SequenceEqual(other.ToCome.AsSpan());

    public override int GetHashCode() => Present.Concat(ToCome).Aggregate((int)(Step ?? 0), HashCode.Combine);

    private static ImmutableArray<NodeId> Sorted(IReadOnlyList<Metadata.NodeInfo> nodes) => [.. nodes.Select(static node => node.Id).Order()];
}
