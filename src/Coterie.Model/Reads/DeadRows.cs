using Coterie.Model.Deletes;
using Coterie.Model.Rows;

namespace Coterie.Model.Reads;

/// <summary>A summary of rows that contain only deleted or expired data. A brief read reply carries this summary instead of the rows, so that differences
/// between replicas are still detected.</summary>
/// <param name="Hash">The sum of the rows' hashes (<see cref="MeaningHash"/>).</param>
/// <param name="SweptFrom">The earliest tombstone creation time or expiry in the rows, in milliseconds. A later horizon purges some of their data.</param>
/// <param name="DeadFrom">The time in Unix seconds from which all of the rows are dead.</param>
public readonly record struct DeadRows(int Count, UInt128 Hash, long SweptFrom, long DeadFrom)
{
    /// <param name="key">The hash of the row's key.</param>
    /// <param name="row">A row with no live data.</param>
    public static DeadRows Of(UInt128 key, ReadOnlySpan<byte> row)
    {
        MeaningHash.TryOfRow(key, row, out var hash);
        return new DeadRows(1, hash, RowPurge.OldestPurgeable(row), RowMerge.LastExpiry(row));
    }

    public static DeadRows operator +(in DeadRows left, in DeadRows right) => left.Count == 0 ? right
        : right.Count == 0 ? left
        : new DeadRows(left.Count + right.Count, left.Hash + right.Hash, Math.Min(left.SweptFrom, right.SweptFrom), Math.Max(left.DeadFrom, right.DeadFrom));
}
