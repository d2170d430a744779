using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Counters;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Backups.Restores;

/// <summary>Transforms a row that cannot be restored as it is. Cells of dropped columns are removed, and a counter becomes a single sum under a counting
/// identity that no replica uses. The old identities are unsafe: a replica might use its own in the new table, and restart that sum from zero.</summary>
/// <remarks>A Raft leader assigns its own timestamp to each write and derives list positions from it, so a retried write would duplicate list elements. In a
/// leader-based keyspace, a row therefore gets a single timestamp, and each list is deleted just before it is written.</remarks>
/// <param name="table">The table's schema in the backup.</param>
/// <param name="keyTypes">The new key types of sets and maps whose types have changed, and so may have other element keys.</param>
/// <param name="counted">The counting identity. It is fixed per backup, so that a sum written twice counts once.</param>
/// <param name="written">The placeholder time for all cells, which a leader will replace. Null keeps each cell's timestamp.</param>
internal sealed class RowContent(TableSchema table, Dictionary<ColumnId, CqlType> keyTypes, CountingId counted, CreationTime? written)
{
    private readonly HashSet<ColumnId> _columns = [.. table.Statics.Concat(table.Regulars).Select(static column => column.Id)];
    private readonly byte[] _element = CounterElement.KeyOf(counted);
    private readonly WriteTimestamp? _time = written is { } formed ? new WriteTimestamp(formed.Milliseconds * 1_000) : null;

    /// <summary>Returns the transform for a table, or null if its rows need none.</summary>
    /// <param name="target">The table that receives the rows.</param>
    public static RowContent? Of(TableSchema table, TableSchema target, CountingId counted, CreationTime? written)
    {
        var keyTypes = (
            from column in table.Columns
            let key = target.Column(column.Name) is { } now ? ElementKeys.TypeIn(now.Type) : null
            where key is not null && key.Definition != ElementKeys.TypeIn(column.Type)?.Definition
            select KeyValuePair.Create(column.Id, key)).ToDictionary();
        return table.IsCounter || !table.Dropped.IsEmpty || written is not null || keyTypes.Count > 0
            ? new RowContent(table, keyTypes, counted, written)
            : null;
    }

    /// <param name="row">A row that contains only live data.</param>
    /// <returns>False if nothing remains of the row, in which case nothing was written.</returns>
    public bool Write(ReadOnlySpan<byte> row, IBufferWriter<byte> destination) => Write(row, destination, replacesLists: true);

    /// <summary>Writes a row that will be split into several mutations, which may arrive in any order and more than once.</summary>
    /// <remarks>Its lists are not deleted first, and their elements get their final positions here instead of at the leader.</remarks>
    public void WriteForSplit(ReadOnlySpan<byte> row, IBufferWriter<byte> destination)
    {
        var whole = new ArrayBufferWriter<byte>(row.Length);
        Write(row, whole, replacesLists: false);
        RowShift.Write(whole.WrittenSpan, microseconds: 0, _time is null ? new HashSet<ColumnId>() : table.Lists, destination);
    }

    private bool Write(ReadOnlySpan<byte> row, IBufferWriter<byte> destination, bool replacesLists)
    {
        var reader = new RowReader(row);
        var writer = new RowWriter(destination);
        if (_time is null)
        {
            writer.RowDeletion(reader.RowDeletion);
        }

        if (reader.HasMarker)
        {
            writer.Marker(Timed(reader.Marker));
        }

        var sum = default(Sum);
        while (reader.MoveNext())
        {
            if (!_columns.Contains(reader.Column))
            {
                continue;
            }

            switch (reader.Part)
            {
                case RowPart.SimpleColumn:
                    writer.SimpleColumn(reader.Column, Timed(reader.Cell));
                    break;
                case RowPart.Collection:
                    sum.Write(ref writer, _element);
                    sum = default;
                    writer.BeginCollection(reader.Column, replacesLists || _time is null ? DeletionBefore(reader) : Deletion.None);
                    if (keyTypes.TryGetValue(reader.Column, out var keyType))
                    {
                        WriteWithNewKeys(reader, keyType, ref writer);
                    }

                    break;
                case RowPart.Element when keyTypes.ContainsKey(reader.Column):
                    break;
                case RowPart.Element when table.IsCounter:
                    sum = sum.With(reader.Cell);
                    break;
                default:
                    writer.Element(reader.ElementKey, Timed(reader.Cell));
                    break;
            }
        }

        sum.Write(ref writer, _element);
        if (writer.IsEmpty)
        {
            return false;
        }

        writer.Finish();
        return true;
    }

    /// <summary>Writes a collection's elements under the <see cref="ElementKeys"/> of another type, which may sort differently.</summary>
    /// <param name="reader">A copy of the row's reader, at the start of the collection.</param>
    private void WriteWithNewKeys(scoped RowReader reader, CqlType keyType, ref RowWriter writer)
    {
        // A cell cannot be kept in a list, so each is encoded as a row of its own.
        var elements = new List<(byte[] Key, byte[] Row)>();
        var buffer = new ArrayBufferWriter<byte>();
        while (reader.MoveNext() && reader.Part == RowPart.Element)
        {
            buffer.ResetWrittenCount();
            var single = new RowWriter(buffer);
            single.SimpleColumn(reader.Column, reader.Cell);
            single.Finish();
            elements.Add((ElementKeys.Of(keyType, reader.ElementKey).ToArray(), buffer.WrittenSpan.ToArray()));
        }

        elements.Sort(static (left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
        foreach (var (key, row) in elements)
        {
            var single = new RowReader(row);
            single.MoveNext();
            writer.Element(key, Timed(single.Cell));
        }
    }

    private Cell Timed(in Cell cell) => _time is not { } time ? cell : new Cell
    {
        Kind = cell.Kind,
        Timestamp = time,
        ExpiresAtSeconds = cell.ExpiresAtSeconds,
        TtlSeconds = cell.TtlSeconds,
        Created = cell.Created,
        Value = cell.Value,
    };

    private Deletion DeletionBefore(in RowReader collection) =>
        _time is not { } time ? collection.CollectionDeletion
        : table.Lists.Contains(collection.Column) ? new Deletion(new WriteTimestamp(time.Microseconds - 1), written!.Value)
        : Deletion.None;

    private readonly record struct Sum(bool IsAny, long Value, WriteTimestamp Newest)
    {
        public Sum With(in Cell cell) => cell.Kind == CellKind.Tombstone ? this : new Sum(
            true,
            unchecked(Value + CounterElement.Read(cell.Value)),
            !IsAny || cell.Timestamp.CompareTo(Newest) > 0 ? cell.Timestamp : Newest);

        public void Write(ref RowWriter writer, ReadOnlySpan<byte> element)
        {
            if (IsAny)
            {
                Span<byte> value = stackalloc byte[sizeof(long)];
                BinaryPrimitives.WriteInt64BigEndian(value, Value);
                writer.Element(element, new Cell { Kind = CellKind.Plain, Timestamp = Newest, Value = value });
            }
        }
    }
}
