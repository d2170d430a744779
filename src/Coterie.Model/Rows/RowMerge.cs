using System.Buffers;
using Coterie.Model.Schema;

namespace Coterie.Model.Rows;

/// <summary>
/// The single row merge, used by RocksDB's merge operator, quorum read reconciliation, hints, read repair, anti-entropy and streaming. It
/// is a semilattice join (commutative, associative, idempotent) and never reads a clock.
/// </summary>
/// <remarks>
/// Merging two decodable rows never fails. The result may exceed a limit, since limits are checked on input by <see cref="Validate"/>. A
/// column that is simple in one row and multi-cell in the other becomes two columns. After an exception, discard the destination: it holds
/// a partial row.
/// </remarks>
public static class RowMerge
{
    /// <summary>Appends the canonical encoding of the join of two encoded rows. One pass, no allocation beyond the destination's.</summary>
    /// <exception cref="MalformedDataException">One of the rows is not decodable.</exception>
    public static void Merge(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, IBufferWriter<byte> destination)
    {
        var leftReader = new RowReader(left);
        var rightReader = new RowReader(right);
        var writer = new RowWriter(destination);
        if (leftReader.HasRanges || rightReader.HasRanges)
        {
            writer.HasRanges();
        }

        writer.RowDeletion(Deletion.Later(leftReader.RowDeletion, rightReader.RowDeletion));
        MergeMarkers(leftReader, rightReader, ref writer);

        var leftMore = leftReader.MoveNext();
        var rightMore = rightReader.MoveNext();
        while (leftMore && rightMore)
        {
            if (leftReader.ColumnOrder < rightReader.ColumnOrder)
            {
                leftMore = CopyColumn(ref leftReader, ref writer);
            }
            else if (leftReader.ColumnOrder > rightReader.ColumnOrder)
            {
                rightMore = CopyColumn(ref rightReader, ref writer);
            }
            else if (leftReader.Part == RowPart.SimpleColumn)
            {
                writer.SimpleColumn(leftReader.Column, Greater(leftReader.CurrentCell, rightReader.CurrentCell));
                leftMore = leftReader.MoveNext();
                rightMore = rightReader.MoveNext();
            }
            else
            {
                MergeCollections(ref leftReader, ref rightReader, ref writer, out leftMore, out rightMore);
            }
        }

        while (leftMore)
        {
            leftMore = CopyColumn(ref leftReader, ref writer);
        }

        while (rightMore)
        {
            rightMore = CopyColumn(ref rightReader, ref writer);
        }

        writer.Finish();
    }

    /// <summary>
    /// Appends the row without the cells and deletions that a partition or range deletion shadows. Returns false and appends nothing if no
    /// data remains.
    /// </summary>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static bool Shadow(ReadOnlySpan<byte> row, Deletion outer, IBufferWriter<byte> destination)
    {
        var reader = new RowReader(row);
        var writer = new RowWriter(destination, outer);
        if (reader.HasRanges)
        {
            writer.HasRanges();
        }

        writer.RowDeletion(reader.RowDeletion);
        if (reader.HasMarker)
        {
            writer.Marker(reader.Marker);
        }

        var more = reader.MoveNext();
        while (more)
        {
            more = CopyColumn(ref reader, ref writer);
        }

        if (writer.IsEmpty)
        {
            return false;
        }

        writer.Finish();
        return true;
    }

    /// <summary>Checks that the bytes are a canonically encoded row within the limits. Call it before writing anything.</summary>
    /// <exception cref="MalformedDataException">The row is invalid or exceeds a limit.</exception>
    public static void Validate(ReadOnlySpan<byte> row)
    {
        if (row.Length > Limits.RowBytesMax)
        {
            throw new MalformedDataException($"A row of {row.Length} bytes is over the limit of {Limits.RowBytesMax}.");
        }

        ValidateElements(row, Limits.CollectionElementsMax);
    }

    /// <summary>
    /// Checks that the bytes are a canonically encoded row of any size. Used for rows from replicas: the limits apply to single writes, and
    /// acknowledged data must stay readable after a row has outgrown them.
    /// </summary>
    /// <exception cref="MalformedDataException">The row is invalid.</exception>
    public static void ValidateStored(ReadOnlySpan<byte> row) => ValidateElements(row, int.MaxValue);

    /// <summary>Whether a read at <paramref name="nowSeconds"/> sees the row: its marker or any cell is live.</summary>
    /// <param name="droppedFrom">The table's schema, if its dropped columns are to be ignored.</param>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static bool IsLive(ReadOnlySpan<byte> row, long nowSeconds, TableSchema? droppedFrom = null)
    {
        var reader = new RowReader(row);
        if (reader.HasMarker && reader.Marker.IsLive(nowSeconds))
        {
            return true;
        }

        while (reader.MoveNext())
        {
            if (reader.Part != RowPart.Collection && reader.CurrentCell.IsLive(nowSeconds) && droppedFrom?.IsDropped(reader.Column) != true)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The latest expiry time of the row's cells, in Unix seconds; 0 if none expires.</summary>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static long LastExpiry(ReadOnlySpan<byte> row)
    {
        var reader = new RowReader(row);
        var last = reader.HasMarker && reader.Marker.Kind == CellKind.Expiring ? reader.Marker.ExpiresAtSeconds : 0;
        while (reader.MoveNext())
        {
            if (reader.Part != RowPart.Collection && reader.CurrentCell.Kind == CellKind.Expiring)
            {
                last = Math.Max(last, reader.CurrentCell.ExpiresAtSeconds);
            }
        }

        return last;
    }

    private static void ValidateElements(ReadOnlySpan<byte> row, int elementsMax)
    {
        var reader = new RowReader(row);
        var isEmpty = !reader.HasRanges && !reader.HasMarker && reader.RowDeletion.IsNone;
        var elements = 0;
        while (reader.MoveNext())
        {
            isEmpty = false;
            elements = reader.Part == RowPart.Element ? elements + 1 : 0;
            if (elements > elementsMax)
            {
                throw new MalformedDataException($"A collection has over {elementsMax} elements.");
            }
        }

        if (isEmpty)
        {
            throw new MalformedDataException("A row says nothing.");
        }
    }

    private static void MergeMarkers(scoped in RowReader left, scoped in RowReader right, scoped ref RowWriter writer)
    {
        if (left.HasMarker && right.HasMarker)
        {
            writer.Marker(Greater(left.Marker, right.Marker));
        }
        else if (left.HasMarker || right.HasMarker)
        {
            writer.Marker(left.HasMarker ? left.Marker : right.Marker);
        }
    }

    /// <summary>Copies the reader's current column and advances to the next. Returns false at the end of the row.</summary>
    private static bool CopyColumn(scoped ref RowReader reader, scoped ref RowWriter writer)
    {
        if (reader.Part == RowPart.SimpleColumn)
        {
            writer.SimpleColumn(reader.Column, reader.CurrentCell);
            return reader.MoveNext();
        }

        writer.BeginCollection(reader.Column, reader.CollectionDeletion);
        var more = reader.MoveNext();
        while (more && reader.Part == RowPart.Element)
        {
            writer.Element(reader.ElementKey, reader.CurrentCell);
            more = reader.MoveNext();
        }

        return more;
    }

    private static void MergeCollections(
        scoped ref RowReader left, scoped ref RowReader right, scoped ref RowWriter writer, out bool leftMore, out bool rightMore)
    {
        writer.BeginCollection(left.Column, Deletion.Later(left.CollectionDeletion, right.CollectionDeletion));
        leftMore = left.MoveNext();
        rightMore = right.MoveNext();
        while (true)
        {
            var leftElement = leftMore && left.Part == RowPart.Element;
            var rightElement = rightMore && right.Part == RowPart.Element;
            if (!leftElement && !rightElement)
            {
                return;
            }

            var order = !rightElement ? -1 : !leftElement ? 1 : left.ElementKey.SequenceCompareTo(right.ElementKey);
            if (order == 0)
            {
                writer.Element(left.ElementKey, Greater(left.CurrentCell, right.CurrentCell));
            }
            else if (order < 0)
            {
                writer.Element(left.ElementKey, left.CurrentCell);
            }
            else
            {
                writer.Element(right.ElementKey, right.CurrentCell);
            }

            leftMore = order <= 0 ? left.MoveNext() : leftMore;
            rightMore = order >= 0 ? right.MoveNext() : rightMore;
        }
    }

    private static Cell Greater(in Cell left, in Cell right) => CellOrder.Compare(left, right) >= 0 ? left : right;
}
