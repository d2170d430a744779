using System.Buffers;
using System.IO.Hashing;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Counters;

/// <summary>Compacts a counter: adds up ("folds") old increments that have request ids into one sum, and deletes their elements. Pure. See
/// docs/decisions/0019-counters.md.</summary>
/// <remarks>The result must be written with Paxos, on condition that the row is unchanged, because folding an increment twice would count it twice. A replica
/// that has the sum must also have the tombstones of all increments in that sum. Since a replica may have missed earlier folds, each fold rewrites the
/// tombstones that are not yet swept.</remarks>
/// <param name="Place">This node's index among the replicas.</param>
/// <param name="Replicas">The number of replicas.</param>
/// <param name="Before">Only increments that were written before this time are folded.</param>
public readonly record struct IdFold(int Place, int Replicas, WriteTimestamp Before)
{
    /// <summary>The fewest increments worth folding into a sum, since each fold costs a Paxos round and rewrites earlier folds' tombstones.</summary>
    internal const int IdsLeast = 16;

    /// <summary>Returns the index of the replica that is responsible for folding this increment into the sum. Assigning increments by hash spreads the work and
    /// avoids conflicts with 0.9.0 nodes, which fold the increments assigned to them without Paxos.</summary>
    /// <param name="element">The key of the increment's element.</param>
    public static int OwnerOf(ReadOnlySpan<byte> element, int replicas) => (int)(XxHash3.HashToUInt64(element) % (ulong)replicas);

    /// <summary>Whether any counter in the row has enough old request ids to fold.</summary>
    public bool IsDue(ReadOnlySpan<byte> row) => DueColumns(row).Count > 0;

    /// <summary>Writes the row that folds the old ids. Returns false and writes nothing if there are too few.</summary>
    public bool TryWrite(ReadOnlySpan<byte> row, DateTimeOffset now, IBufferWriter<byte> destination)
    {
        var columns = DueColumns(row);
        if (columns.Count == 0)
        {
            return false;
        }

        var timestamp = NewestTimestamp.Later(new WriteTimestamp(now.Microseconds()), NewestTimestamp.Of(row).Next());
        var tombstone = new Cell { Kind = CellKind.Tombstone, Timestamp = timestamp, Created = new CreationTime(now.ToUnixTimeMilliseconds()) };
        var writer = new RowWriter(destination);
        foreach (var column in columns)
        {
            writer.BeginCollection(column, Deletion.None);
            WriteColumn(row, column, tombstone, ref writer);
        }

        writer.Finish();
        return true;
    }

    /// <summary>Folds one counter. The sum is timestamped by its newest part, not by the clock, so that a concurrent DELETE still removes it.</summary>
    private void WriteColumn(ReadOnlySpan<byte> row, ColumnId column, scoped in Cell tombstone, scoped ref RowWriter writer)
    {
        var (sum, newest) = (0L, WriteTimestamp.None);
        var reader = new RowReader(row);
        while (reader.MoveNext())
        {
            if (reader.Part != RowPart.Element || reader.Column != column)
            {
                continue;
            }

            var cell = reader.Cell;
            if (IsOld(reader.ElementKey, cell))
            {
                (sum, newest) = (unchecked(sum + CounterElement.Read(cell.Value)), NewestTimestamp.Later(newest, cell.Timestamp));
                writer.Element(reader.ElementKey, tombstone);
            }
            else if (cell.Kind == CellKind.Tombstone && CounterElement.IsOfId(reader.ElementKey))
            {
                writer.Element(reader.ElementKey, cell);
            }
            else if (cell.Kind == CellKind.Plain && reader.ElementKey.SequenceEqual(CounterElement.KeyOfFoldedIds))
            {
                (sum, newest) = (unchecked(sum + CounterElement.Read(cell.Value)), NewestTimestamp.Later(newest, cell.Timestamp.Next()));
            }
        }

        CounterElement.Write(ref writer, CounterElement.KeyOfFoldedIds, sum, newest);
    }

    private List<ColumnId> DueColumns(ReadOnlySpan<byte> row)
    {
        var (due, count) = (new List<ColumnId>(), 0);
        if (row.IsEmpty)
        {
            return due;
        }

        var reader = new RowReader(row);
        while (reader.MoveNext())
        {
            if (reader.Part != RowPart.Element)
            {
                count = 0;
            }
            else if (IsOld(reader.ElementKey, reader.Cell) && ++count == IdsLeast)
            {
                due.Add(reader.Column);
            }
        }

        return due;
    }

    private bool IsOld(ReadOnlySpan<byte> element, in Cell cell) =>
        cell.Kind == CellKind.Plain && CounterElement.IsOfId(element) && cell.Timestamp.CompareTo(Before) < 0 && OwnerOf(element, Replicas) == Place;
}
