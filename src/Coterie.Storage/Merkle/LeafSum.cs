using Coterie.Model.Deletes;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Storage.Merkle;

/// <summary>The hash and statistics of a set of entries.</summary>
/// <param name="OldestPurgeable">
/// A lower bound (milliseconds) on the creation or expiry time of the purgeable data. <see cref="long.MaxValue"/> if there is none;
/// <see cref="long.MinValue"/> if unknown.
/// </param>
/// <param name="Tombstones">The number of entries with a tombstone or an expired cell.</param>
public readonly record struct LeafSum(UInt128 Hash, long Count, long OldestPurgeable, long Tombstones)
{
    public static LeafSum Empty => new(0, 0, long.MaxValue, 0);

    /// <summary>The sum of one entry; empty if its row has no logical content.</summary>
    /// <param name="now">Data that expired before this time counts as a tombstone.</param>
    /// <exception cref="MalformedDataException">The row cannot be decoded.</exception>
    public static LeafSum Of(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, CreationTime now)
    {
        if (!EntryHash.TryOf(key, row, out var hash))
        {
            return Empty;
        }

        var purgeable = RowPurge.OldestPurgeable(row);
        return new LeafSum(hash, 1, purgeable, purgeable <= now.Milliseconds ? 1 : 0);
    }

    public LeafSum Plus(in LeafSum other) =>
        new(Hash + other.Hash, Count + other.Count, Math.Min(OldestPurgeable, other.OldestPurgeable), Tombstones + other.Tombstones);
}
