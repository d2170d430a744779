using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Model.Feeds;

/// <summary>
/// The row that holds a marked mutation until it is in its feed's log. It has the mutation's partition key, and so the same replicas. It
/// is derived from the mutation's bytes alone, so that every replica writes the same row.
/// </summary>
/// <remarks>Its timestamps are constants. A timestamp from a clock could be above that of the row's deletion.</remarks>
public static class PendingRow
{
    /// <summary>The length of the entry key: its kind, then the mutation's newest timestamp and its id, each with a lead byte.</summary>
    public const int EntryKeyBytes = 1 + (1 + sizeof(long)) + (1 + IdBytes);

    private const int IdBytes = 16;

    /// <summary>The columns after the partition key.</summary>
    internal static ImmutableArray<ColumnSchema> Columns { get; } =
    [
        new("timestamp", ColumnKind.Clustering, NativeType.BigInt, 0, false, default),
        new("id", ColumnKind.Clustering, NativeType.Uuid, 1, false, default),
        new("mutation", ColumnKind.Regular, NativeType.Blob, 0, false, default),
    ];

    private static WriteTimestamp Written => new(1);

    private static WriteTimestamp Deleted => new(2);

    /// <summary>Writes the data key of a marked mutation's pending row.</summary>
    public static void WriteKey(in MutationReader mutation, FeedMark mark, IBufferWriter<byte> destination)
    {
        Span<byte> value = stackalloc byte[IdBytes];
        DataKey.WritePartition(mark.Feed, mutation.Token, mutation.PartitionKey, destination);
        EntryKey.BeginRow(destination);
        BinaryPrimitives.WriteInt64BigEndian(value, NewestTimestamp.OfMutation(mutation.Encoded).Microseconds);
        EntryKey.WriteClustering(Columns[0], value[..sizeof(long)], destination);
        mark.Write.TryWriteBytes(value, bigEndian: true, out _);
        EntryKey.WriteClustering(Columns[1], value, destination);
    }

    public static void WriteRow(in MutationReader mutation, IBufferWriter<byte> destination)
    {
        var row = new RowWriter(destination);
        row.SimpleColumn(default, new Cell { Kind = CellKind.Plain, Timestamp = Written, Value = mutation.Encoded });
        row.Finish();
    }

    /// <summary>Whether the row's mutation is in the log already.</summary>
    public static bool IsDeleted(ReadOnlySpan<byte> row) => !new RowReader(row).RowDeletion.IsNone;

    /// <summary>Builds the mutation that deletes the pending rows with these data keys, which are all of one partition.</summary>
    public static ReadOnlyMemory<byte> Deletion(IReadOnlyList<byte[]> keys, CreationTime now)
    {
        var (partitionKey, deletion, mutation) = (new ArrayBufferWriter<byte>(64), new ArrayBufferWriter<byte>(64), new ArrayBufferWriter<byte>());
        var entryKeyAt = DataKey.Read(keys[0], out StorageId table, out var token, partitionKey);
        var row = new RowWriter(deletion);
        row.RowDeletion(new Deletion(Deleted, now));
        row.Finish();
        var writer = new MutationWriter(mutation, table, token, now, partitionKey.WrittenSpan);
        foreach (var key in keys)
        {
            writer.Entry(key.AsSpan(entryKeyAt), deletion.WrittenSpan);
        }

        writer.Finish();
        return mutation.WrittenMemory;
    }
}
