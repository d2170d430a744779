using System.Buffers;
using Coterie.Model.Rows;

namespace Coterie.Model.Deletes;

/// <summary>
/// Purges one row: removes deletions and tombstones created before the horizon, and cells that expired before it. The merge has already
/// removed the data that they shadow within the row. The result is canonical: equal inputs give equal outputs.
/// </summary>
public static class RowPurge
{
    /// <summary>
    /// Appends the purged row. Returns false and appends nothing if no data remains. A header's range tombstone flag is kept, since one row
    /// cannot show whether any exist.
    /// </summary>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static bool Apply(ReadOnlySpan<byte> row, PurgeLimit limit, IBufferWriter<byte> destination) =>
        Apply(row, Deletion.None, limit, keepsRanges: true, destination);

    /// <summary>Purges a row under a partition or range deletion, whose shadowed data is removed regardless of the limit.</summary>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static bool Apply(ReadOnlySpan<byte> row, Deletion outer, PurgeLimit limit, IBufferWriter<byte> destination) =>
        Apply(row, outer, limit, keepsRanges: true, destination);

    /// <param name="keepsRanges">Whether to keep a header's range tombstone flag.</param>
    internal static bool Apply(ReadOnlySpan<byte> row, Deletion outer, PurgeLimit limit, bool keepsRanges, IBufferWriter<byte> destination)
    {
        var reader = new RowReader(row);
        var writer = new RowWriter(destination, outer);
        if (reader.HasRanges && keepsRanges)
        {
            writer.HasRanges();
        }

        writer.RowDeletion(Kept(reader.RowDeletion, limit));
        if (reader.HasMarker && !IsPurgeable(reader.Marker, limit))
        {
            writer.Marker(reader.Marker);
        }

        while (reader.MoveNext())
        {
            switch (reader.Part)
            {
                case RowPart.Collection:
                    writer.BeginCollection(reader.Column, Kept(reader.CollectionDeletion, limit));
                    break;
                case RowPart.SimpleColumn when !IsPurgeable(reader.CurrentCell, limit):
                    writer.SimpleColumn(reader.Column, reader.CurrentCell);
                    break;
                case RowPart.Element when !IsPurgeable(reader.CurrentCell, limit):
                    writer.Element(reader.ElementKey, reader.CurrentCell);
                    break;
            }
        }

        if (writer.IsEmpty)
        {
            return false;
        }

        writer.Finish();
        return true;
    }

    /// <summary>The earliest tombstone creation time or cell expiry in the row, in milliseconds; <see cref="long.MaxValue"/> if there is none. The row has
    /// something to purge once the horizon is later than this time, unless <see cref="PurgeLimit.Newest"/> prevents it.</summary>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static long OldestPurgeable(ReadOnlySpan<byte> row)
    {
        var reader = new RowReader(row);
        var oldest = reader.RowDeletion.IsNone ? long.MaxValue : reader.RowDeletion.Created.Milliseconds;
        if (reader.HasMarker)
        {
            oldest = Math.Min(oldest, PurgeableFrom(reader.Marker));
        }

        while (reader.MoveNext())
        {
            oldest = reader.Part == RowPart.Collection
                ? reader.CollectionDeletion.IsNone ? oldest : Math.Min(oldest, reader.CollectionDeletion.Created.Milliseconds)
                : Math.Min(oldest, PurgeableFrom(reader.CurrentCell));
        }

        return oldest;
    }

    /// <summary>Whether the limit allows this deletion to be swept.</summary>
    public static bool IsPurgeable(Deletion deletion, PurgeLimit limit) =>
        !deletion.IsNone
        && (deletion.Created.CompareTo(limit.Horizon) < 0 || limit.CoversAllTombstones)
        && deletion.Timestamp.CompareTo(limit.Newest) <= 0;

    private static bool IsPurgeable(in Cell cell, PurgeLimit limit) =>
        (PurgeableFrom(cell) < limit.Horizon.Milliseconds || (limit.CoversAllTombstones && cell.Kind == CellKind.Tombstone))
        && cell.Timestamp.CompareTo(limit.Newest) <= 0;

    private static Deletion Kept(Deletion deletion, PurgeLimit limit) => IsPurgeable(deletion, limit) ? Deletion.None : deletion;

    /// <summary>The time in ms after which the cell is purgeable. An expiry that would overflow 64 bits is never purged.</summary>
    private static long PurgeableFrom(in Cell cell) => cell.Kind switch
    {
        CellKind.Tombstone => cell.Created.Milliseconds,
        CellKind.Expiring when cell.ExpiresAtSeconds < long.MaxValue / 1000 => cell.ExpiresAtSeconds * 1000,
        _ => long.MaxValue,
    };
}
