using System.Collections.Immutable;
using Coterie.Model.Time;

namespace Coterie.Model.Deletes;

/// <summary>For each pair of replicas in a group, the cut: the time up to which repair has given both the same deletions. Also holds each replica's
/// incarnation, a number that rises when the replica loses writes. Cuts only rise, so merging takes the maximum; the lowest cut is the horizon. A single
/// replica pairs with itself. Immutable.</summary>
/// <remarks>A new incarnation voids all earlier cuts of the group, because the replica has also lost deletions. A peer that never had those deletions could
/// send the deleted data back to the replica. And if the replica had passed a deletion to only one peer, after that peer's exchanges with the other replicas,
/// those replicas might never get the deletion.
/// Invariant: <c>_cuts</c> has the pairs (0,1), (0,2), …, (1,2), … in that order, all made with the incarnations in <c>_incarnations</c>.</remarks>
public sealed class PairCuts : IEquatable<PairCuts>
{
    private readonly ImmutableArray<long> _incarnations;
    private readonly ImmutableArray<long> _cuts;

    private PairCuts(ImmutableArray<long> incarnations, ImmutableArray<long> cuts)
    {
        _incarnations = incarnations;
        _cuts = cuts;
        Horizon = new CreationTime(cuts.Min());
    }

    public int Members => _incarnations.Length;

    /// <summary>The time before which every replica has received all deletions. Data that those deletions shadow can no longer arrive.</summary>
    public CreationTime Horizon { get; }

    public static PairCuts None(int members)
    {
        Check.Request(members is > 0 and <= Limits.NodesMax);
        return new PairCuts([.. Enumerable.Repeat(0L, members)], [.. Enumerable.Repeat(0L, PairsOf(members))]);
    }

    /// <exception cref="MalformedDataException">
    /// The member count is out of range or does not match the cuts, or a value is negative.
    /// </exception>
    public static PairCuts From(ImmutableArray<long> incarnations, ImmutableArray<long> cuts)
    {
        if (incarnations.Length is 0 or > Limits.NodesMax || cuts.Length != PairsOf(incarnations.Length) || cuts.Any(cut => cut < 0) || incarnations.Any(one => one < 0))
        {
            throw new MalformedDataException($"{cuts.Length} cuts for the pairs of {incarnations.Length} replicas");
        }

        return new PairCuts(incarnations, cuts);
    }

    public static int PairsOf(int members) => members == 1 ? 1 : members * (members - 1) / 2;

    /// <summary>Whether no replica has lost writes between these cuts and the others.</summary>
    public bool HasIncarnationsOf(PairCuts other) => Incarnations().AsSpan().SequenceEqual(other.Incarnations().AsSpan());

    public ImmutableArray<long> Incarnations() => _incarnations;

    public ImmutableArray<long> ToArray() => _cuts;

    public CreationTime Of(int left, int right) => new(_cuts[Index(left, right)]);

    /// <summary>Raises the time up to which two replicas have the same deletions. Call it once their repair exchange is durable on both.</summary>
    public PairCuts Raise(int left, int right, CreationTime cut)
    {
        var index = Index(left, right);
        return cut.Milliseconds <= _cuts[index] ? this : new PairCuts(_incarnations, _cuts.SetItem(index, cut.Milliseconds));
    }

    /// <summary>Records that a member lost writes, which resets the repair progress of all pairs. Ignored unless the incarnation is newer.</summary>
    public PairCuts WithIncarnation(int member, long incarnation) =>
        incarnation <= _incarnations[member] ? this : Merge(new PairCuts(_incarnations.SetItem(member, incarnation), [.. new long[_cuts.Length]]));

    public PairCuts Merge(PairCuts other)
    {
        Check.Request(other.Members == Members);
        ImmutableArray<long> incarnations = [.. _incarnations.Zip(other._incarnations, Math.Max)];
        var ours = CutsAt(incarnations);
        var theirs = other.CutsAt(incarnations);
        var merged = new PairCuts(incarnations, [.. ours.Zip(theirs, Math.Max)]);
        return Equals(merged) ? this : merged;
    }

    /// <summary>The replica pair that holds back the horizon: the pair whose repair lags furthest behind, or the first such pair.</summary>
    public (int Left, int Right) Slowest()
    {
        for (var left = 0; left < Members; left++)
        {
            for (var right = left + 1; right < Members; right++)
            {
                if (Of(left, right) == Horizon)
                {
                    return (left, right);
                }
            }
        }

        return (0, 0);
    }

    public bool Equals(PairCuts? other) => other is not null
        && _incarnations.AsSpan().SequenceEqual(other._incarnations.AsSpan()) && _cuts.AsSpan().SequenceEqual(other._cuts.AsSpan());

    public override bool Equals(object? obj) => Equals(obj as PairCuts);

    public override int GetHashCode() => _cuts.Concat(_incarnations).Aggregate(Members, HashCode.Combine);

    private ImmutableArray<long> CutsAt(ImmutableArray<long> incarnations) =>
        _incarnations.AsSpan().SequenceEqual(incarnations.AsSpan()) ? _cuts : [.. new long[_cuts.Length]];

    private int Index(int left, int right)
    {
        var (low, high) = left < right ? (left, right) : (right, left);
        Check.Request(low >= 0 && high < Members && (low != high || Members == 1));
        return Members == 1 ? 0 : (low * Members) - (low * (low + 1) / 2) + high - low - 1;
    }
}
