using System.Buffers;
using Coterie.Model.Pooling;

namespace Coterie.Model.Rows;

/// <summary>Projects a live row onto the selected columns, keeping the row's deletion and marker. If neither the marker nor a selected cell is live, the row's
/// first live cell is kept too, as proof that the row exists. Logically equal rows give equal results.</summary>
/// <remarks>Reading stops as early as possible, so a large collection after the last selected column costs nothing.</remarks>
public static class RowSelection
{
    /// <summary>Appends the projected row. Returns false and appends nothing if the row is dead.</summary>
    /// <param name="columns">The selected columns, in ascending order.</param>
    /// <exception cref="MalformedDataException">The part of the row that was read is not decodable.</exception>
    public static bool TryApply(ReadOnlySpan<byte> row, ReadOnlySpan<ColumnId> columns, long nowSeconds, IBufferWriter<byte> destination)
    {
        if (!IsLive(row, columns, nowSeconds, out var evidence))
        {
            return false;
        }

        var reader = new RowReader(row);
        var writer = new RowWriter(destination);
        writer.RowDeletion(reader.RowDeletion);
        if (reader.HasMarker)
        {
            writer.Marker(reader.Marker);
        }

        var last = Math.Max(columns.IsEmpty ? -1 : columns[^1].Value, evidence.Column);
        for (var cells = 0; last >= 0 && reader.MoveNext() && reader.Column.Value <= last;)
        {
            var isWanted = columns.Contains(reader.Column);
            if (reader.Part == RowPart.Collection)
            {
                if (isWanted || reader.Column.Value == evidence.Column)
                {
                    writer.BeginCollection(reader.Column, isWanted ? reader.CollectionDeletion : Deletion.None);
                }
            }
            else if (isWanted | cells++ == evidence.Cell)
            {
                Copy(ref writer, reader);
            }
        }

        writer.Finish();
        return true;
    }

    /// <summary>Appends the projection of a row merged with later writes. Returns false if the row is dead or the writes delete or expire data.</summary>
    /// <remarks>The row is projected before the merge, which is cheaper than merging the whole row. If the writes only add data, the merged row's first live
    /// cell is the row's or the writes', whichever comes first, so the result is the same. The exception is a late write that loses to the row's version of the
    /// same cell: another cell may then be kept as proof that the row exists. The replicas' replies then differ, and the coordinator reads the full
    /// row.</remarks>
    /// <param name="since">The merge of the later writes; empty if there are none.</param>
    /// <param name="scratch">A temporary buffer, which is overwritten.</param>
    public static bool TryApply(
        ReadOnlySpan<byte> row, ReadOnlySpan<byte> since, ReadOnlySpan<ColumnId> columns, long nowSeconds, PooledBuffer destination, PooledBuffer scratch)
    {
        if (since.IsEmpty)
        {
            return TryApply(row, columns, nowSeconds, destination);
        }

        var before = destination.Length;
        if (!OnlyAdds(since) || !TryApply(row, columns, nowSeconds, destination))
        {
            return false;
        }

        scratch.Truncate(0);
        RowMerge.Merge(destination.Span[before..], since, scratch);
        destination.Truncate(before);
        return TryApply(scratch.Span, columns, nowSeconds, destination);
    }

    private static bool OnlyAdds(ReadOnlySpan<byte> row)
    {
        var reader = new RowReader(row);
        if (!reader.RowDeletion.IsNone || (reader.HasMarker && reader.Marker.Kind != CellKind.Plain))
        {
            return false;
        }

        while (reader.MoveNext())
        {
            if (reader.Part == RowPart.Collection ? !reader.CollectionDeletion.IsNone : reader.CurrentCell.Kind != CellKind.Plain)
            {
                return false;
            }
        }

        return true;
    }

    private static void Copy(ref RowWriter writer, in RowReader reader)
    {
        if (reader.Part == RowPart.SimpleColumn)
        {
            writer.SimpleColumn(reader.Column, reader.Cell);
        }
        else
        {
            writer.Element(reader.ElementKey, reader.Cell);
        }
    }

    /// <param name="evidence">The column and index of the cell needed to prove that the row is live; −1 if none is needed.</param>
    private static bool IsLive(ReadOnlySpan<byte> row, ReadOnlySpan<ColumnId> columns, long nowSeconds, out (int Column, int Cell) evidence)
    {
        evidence = (-1, -1);
        var reader = new RowReader(row);
        if (reader.HasMarker && reader.Marker.IsLive(nowSeconds))
        {
            return true;
        }

        var cells = 0;
        while (reader.MoveNext() && (evidence.Cell < 0 || (!columns.IsEmpty && reader.Column.Value <= columns[^1].Value)))
        {
            if (reader.Part == RowPart.Collection)
            {
                continue;
            }

            if (reader.CurrentCell.IsLive(nowSeconds))
            {
                if (columns.Contains(reader.Column))
                {
                    evidence = (-1, -1);
                    return true;
                }

                evidence = evidence.Cell < 0 ? (reader.Column.Value, cells) : evidence;
            }

            cells++;
        }

        return evidence.Cell >= 0;
    }
}
