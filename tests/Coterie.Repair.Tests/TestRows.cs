using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Repair.Tests;

/// <summary>Builds rows in storage format for a table with one row per partition.</summary>
internal static class TestRows
{
    public static readonly StorageId Table = new(7);

    public static byte[] Key(int id) => Key(Table, id);

    public static byte[] Key(StorageId table, int id) => Key(table, id, partitionKeyBytes: sizeof(int));

    /// <summary>Builds a key with a partition key of the maximum length. It is almost all zeros, which doubles its encoded size.</summary>
    public static byte[] LongKey(int id) => Key(Table, id, Limits.PartitionKeyBytesMax);

    private static byte[] Key(StorageId table, int id, int partitionKeyBytes)
    {
        var partitionKey = new byte[partitionKeyBytes];
        BinaryPrimitives.WriteInt32BigEndian(partitionKey.AsSpan(partitionKeyBytes - sizeof(int)), id);
        var destination = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(table, Partitioner.TokenOf(partitionKey), partitionKey, destination);
        destination.Write([(byte)EntryKind.Row]);
        return destination.WrittenSpan.ToArray();
    }

    /// <summary>Builds the answer to a scan, with an empty row for each key.</summary>
    public static byte[] Page(IEnumerable<byte[]> keys, byte[]? next = null)
    {
        var (page, all) = (new ArrayBufferWriter<byte>(), keys.ToList());
        page.WriteBlock(next ?? []);
        page.WriteInt64(all.Count);
        all.ForEach(key => EntryList.Write(page, key, []));
        return page.WrittenSpan.ToArray();
    }

    /// <param name="column">Values written to different columns merge into one row.</param>
    public static byte[] Value(long timestamp, string value, int column = 1)
    {
        var destination = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(destination);
        writer.SimpleColumn(
            new ColumnId((ushort)column),
            new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(timestamp), Value = Encoding.UTF8.GetBytes(value) });
        writer.Finish();
        return destination.WrittenSpan.ToArray();
    }

    /// <param name="deletedAt">Milliseconds since 1970. A deletion older than the exchange's <c>cut</c> is compared even in a recently written row.</param>
    public static byte[] Deletion(long timestamp, long deletedAt)
    {
        var destination = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(destination);
        writer.RowDeletion(new Deletion(new WriteTimestamp(timestamp), new CreationTime(deletedAt)));
        writer.Finish();
        return destination.WrittenSpan.ToArray();
    }
}
