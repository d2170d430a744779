using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Mutations;

/// <summary>A write intent: a logged batch that spans leader-based partitions locks each one against other such batches, and stages the partition's mutation in
/// it. The intent is a hidden cell of the static row, under a reserved column id. See docs/decisions/0026-dynamodb.md and docs/formats.md.</summary>
/// <param name="Keyspace">The keyspace that stores the batch's record.</param>
/// <param name="Attempt">The id of the batch's record.</param>
public sealed record PartitionIntent(string Keyspace, Guid Attempt, ReadOnlyMemory<byte> Mutation)
{
    private const byte Format = 1;

    public static ColumnId Column { get; } = new(ushort.MaxValue);

    /// <summary>Builds a command that reads only the partition's static row.</summary>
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

    /// <summary>Returns the partition's write intent; null if it has none.</summary>
    /// <param name="found">The result of the <see cref="ReadOf"/> command.</param>
    /// <exception cref="MalformedDataException">The cell is not a valid write intent.</exception>
    public static PartitionIntent? In(IReadOnlyList<PartitionRows> found) =>
        found is [{ Static: { IsEmpty: false } row }] ? InStatic(row.Span) : null;

    /// <summary>Like <see cref="In"/>, for the live cells of a static row.</summary>
    public static PartitionIntent? InStatic(ReadOnlySpan<byte> row)
    {
        for (var cells = new RowReader(row); cells.MoveNext();)
        {
            if (cells.Part == RowPart.SimpleColumn && cells.Column == Column && cells.Cell.Kind == CellKind.Plain)
            {
                var reader = new ByteReader(cells.Cell.Value);
                return reader.ReadByte() == Format
                    ? new PartitionIntent(reader.ReadString(Limits.SchemaNameLengthMax, "keyspace name"), reader.ReadGuid(), reader.ReadBytes(reader.Remaining).ToArray())
                    : throw new MalformedDataException($"the hold of a batch is not of format {Format}");
            }
        }

        return null;
    }

    /// <summary>Builds the mutation that places this write intent.</summary>
    public ReadOnlyMemory<byte> Take(CreationTime now)
    {
        var value = new ArrayBufferWriter<byte>(Mutation.Length + 128);
        value.WriteByte(Format);
        value.WriteString(Keyspace);
        value.WriteGuid(Attempt);
        value.Write(Mutation.Span);
        return With(new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(0), Value = value.WrittenSpan }, now, withWrites: false);
    }

    /// <summary>Builds the mutation that removes the write intent. On commit it also carries the staged writes, so they are applied only once.</summary>
    public ReadOnlyMemory<byte> Release(bool hasCommitted, CreationTime now) =>
        With(new Cell { Kind = CellKind.Tombstone, Timestamp = NewestTimestamp.OfMutation(Mutation.Span), Created = now }, now, hasCommitted);

    private ReadOnlyMemory<byte> With(in Cell cell, CreationTime now, bool withWrites)
    {
        var (bytes, result) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var row = new RowWriter(bytes);
        row.SimpleColumn(Column, cell);
        row.Finish();
        var reader = new MutationReader(Mutation.Span);
        var writer = new MutationWriter(result, reader.Table, reader.Token, now, reader.PartitionKey, withWrites ? reader.Mark : null);
        writer.Entry(EntryKey.Static, bytes.WrittenSpan);
        while (withWrites && reader.MoveNext())
        {
            writer.Entry(reader.EntryKey, reader.Row);
        }

        writer.Finish();
        return result.WrittenMemory;
    }
}
