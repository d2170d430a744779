using System.Buffers;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Replica.Deletes;

/// <summary>Deletes a row's cells in dropped columns.</summary>
internal static class DroppedCells
{
    /// <summary>
    /// Writes a row of tombstones, each with the timestamp of its cell (a tombstone wins the tie). Returns false if there is nothing to
    /// delete.
    /// </summary>
    public static bool TryDelete(TableSchema table, ReadOnlySpan<byte> row, CreationTime now, IBufferWriter<byte> destination)
    {
        var found = new List<(ColumnId Column, bool IsCollection, WriteTimestamp Timestamp)>();
        var cells = new RowReader(row);
        while (cells.MoveNext())
        {
            if (!table.IsDropped(cells.Column) || cells.Part == RowPart.Collection || cells.Cell.Kind == CellKind.Tombstone)
            {
                continue;
            }

            if (found.Count > 0 && found[^1].Column == cells.Column)
            {
                found[^1] = found[^1] with { Timestamp = cells.Cell.Timestamp.CompareTo(found[^1].Timestamp) > 0 ? cells.Cell.Timestamp : found[^1].Timestamp };
            }
            else
            {
                found.Add((cells.Column, cells.Part == RowPart.Element, cells.Cell.Timestamp));
            }
        }

        if (found.Count == 0)
        {
            return false;
        }

        var writer = new RowWriter(destination);
        foreach (var (column, isCollection, timestamp) in found)
        {
            if (isCollection)
            {
                writer.BeginCollection(column, new Deletion(timestamp, now));
            }
            else
            {
                writer.SimpleColumn(column, new Cell { Kind = CellKind.Tombstone, Timestamp = timestamp, Created = now });
            }
        }

        writer.Finish();
        return true;
    }
}
