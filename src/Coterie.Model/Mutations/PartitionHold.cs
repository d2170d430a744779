using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Mutations;

/// <summary>
/// A logged batch over several leader-based partitions holds this one against other such batches, and keeps here what it will write. It is a cell of the static row, in a column that no table has and
/// no client sees. See docs/decisions/0026-dynamodb.md. Format: docs/formats.md.
/// </summary>
/// <param name="Keyspace">Has the batch's record.</param>
/// <param name="Attempt">Names the record.</param>
public sealed record PartitionHold(string Keyspace, Guid Attempt, ReadOnlyMemory<byte> Mutation)
{
    private const byte Format = 1;

    public static ColumnId Column { get; } = new(ushort.MaxValue);

    /// <summary>Reads a partition's static row, and nothing else.</summary>
    public static ReadCommand ReadOf(StorageId table, ReadOnlyMemory<byte> partitionKey, long nowSeconds) => new()
    {
        Table = table,
        NowSeconds = nowSeconds,
        PartitionKey = partitionKey,
        Token = Partitioner.TokenOf(partitionKey.Span),
        Slices = [],
        WithStatic = true,
        Limit = 2,
    };

    /// <summary>Null: the partition is free.</summary>
    /// <param name="found">The answer to <see cref="ReadOf"/>.</param>
    /// <exception cref="MalformedDataException">The cell is not a hold.</exception>
    public static PartitionHold? In(IReadOnlyList<PartitionRows> found)
    {
        if (found is not [{ Static: { IsEmpty: false } row }])
        {
            return null;
        }

        for (var cells = new RowReader(row.Span); cells.MoveNext();)
        {
            if (cells.Part == RowPart.SimpleColumn && cells.Column == Column && cells.Cell.Kind == CellKind.Plain)
            {
                var reader = new ByteReader(cells.Cell.Value);
                return reader.ReadByte() == Format
                    ? new PartitionHold(reader.ReadString(Limits.SchemaNameLengthMax, "keyspace name"), reader.ReadGuid(), reader.ReadBytes(reader.Remaining).ToArray())
                    : throw new MalformedDataException($"the hold of a batch is not of format {Format}");
            }
        }

        return null;
    }

    /// <summary>The mutation that holds the partition.</summary>
    public ReadOnlyMemory<byte> Take(FormationTime now)
    {
        var value = new ArrayBufferWriter<byte>(Mutation.Length + 128);
        value.WriteByte(Format);
        value.WriteString(Keyspace);
        value.WriteGuid(Attempt);
        value.Write(Mutation.Span);
        return With(new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(0), Value = value.WrittenSpan }, now, withWrites: false);
    }

    /// <summary>The mutation that frees the partition. The batch's writes are in the same one, so they happen once.</summary>
    public ReadOnlyMemory<byte> Release(bool hasCommitted, FormationTime now) =>
        With(new Cell { Kind = CellKind.Tombstone, Timestamp = NewestTimestamp.OfMutation(Mutation.Span), Formed = now }, now, hasCommitted);

    private ReadOnlyMemory<byte> With(in Cell cell, FormationTime now, bool withWrites)
    {
        var (bytes, result) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var row = new RowWriter(bytes);
        row.SimpleColumn(Column, cell);
        row.Finish();
        var reader = new MutationReader(Mutation.Span);
        var writer = new MutationWriter(result, reader.Table, reader.Token, now, reader.PartitionKey);
        writer.Entry(EntryKey.Static, bytes.WrittenSpan);
        while (withWrites && reader.MoveNext())
        {
            writer.Entry(reader.EntryKey, reader.Row);
        }

        writer.Finish();
        return result.WrittenMemory;
    }
}
