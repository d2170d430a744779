using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Deletes;

/// <summary>
/// Computes a Merkle leaf's hash after a sweep, so that the leaf need not be read again. The swept rows are subtracted from a clean leaf's
/// hash. A summed one also covers overwritten values, which the sweep cannot see, so the remaining rows are added up instead. The result is
/// valid only if the leaf has not been written to since the read.
/// </summary>
internal sealed class LeafRemainder
{
    /// <summary>Set if the remaining rows are added up. Data that expired before this time counts as a tombstone.</summary>
    private readonly CreationTime? _now;

    /// <summary>The remaining rows, or else the difference that the sweep makes.</summary>
    private LeafSum _sum = LeafSum.Empty;

    private LeafRemainder(CreationTime? now) => _now = now;

    /// <summary>The earliest purgeable creation or expiry time left in the leaf; null if not all of the leaf was read.</summary>
    public long? OldestLeft { get; set; }

    /// <summary>For a sweep of any part of a leaf. Null unless the leaf is clean.</summary>
    public static LeafRemainder? OfClean(in LeafView leaf) => leaf.State == LeafState.Clean ? new(now: null) : null;

    /// <summary>For a sweep that sees every entry of a leaf.</summary>
    public static LeafRemainder OfWhole(CreationTime now) => new(now);

    /// <summary>Returns the sum after the sweep. Null if the leaf must be read again, as it must to be removed if it is empty.</summary>
    /// <param name="current">The leaf's record on the writer loop. An earlier view may lack a batch that was being written.</param>
    public LeafSum? SumAfter(in LeafRecord current)
    {
        var sum = _now is null ? current.Sum.Plus(_sum) : _sum;
        return sum.Count > 0 && (_now is not null || current.State == LeafState.Clean)
            ? sum with { OldestPurgeable = OldestLeft ?? sum.OldestPurgeable, Tombstones = Math.Max(0, sum.Tombstones) }
            : null;
    }

    /// <summary>Notes an entry that the sweep leaves as it is.</summary>
    /// <exception cref="Model.MalformedDataException">The row cannot be decoded.</exception>
    public void Keep(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row)
    {
        if (_now is { } now)
        {
            _sum = _sum.Plus(LeafSum.Of(key, row, now));
        }
    }

    /// <param name="left">The row after the sweep; empty if it is removed.</param>
    /// <exception cref="Model.MalformedDataException">A row cannot be decoded.</exception>
    public void Replace(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, ReadOnlySpan<byte> left)
    {
        if (_now is null && EntryHash.TryOf(key, row, out var before))
        {
            _sum = _sum with { Hash = _sum.Hash - before, Count = _sum.Count - 1, Tombstones = _sum.Tombstones - 1 };
        }

        if (!left.IsEmpty)
        {
            _sum = _sum.Plus(LeafSum.Of(key, left, _now ?? new CreationTime(long.MaxValue - 1)));
        }
    }
}
