using System.Buffers;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>Names pending rows that a replica has, so that a shard's sequencer need not search for them. Format: docs/formats.md.</summary>
/// <param name="Rows">The data key and the size of each row.</param>
public sealed record FeedOffer(StorageId Feed, int Shard, IReadOnlyList<(byte[] Key, int Bytes)> Rows) : IWritable
{
    /// <summary>The most rows in an offer.</summary>
    public const int RowsMax = 1_024;

    /// <summary>An offer ends with the row that brings it to this size.</summary>
    public const int BytesEnough = 1024 * 1024;

    /// <exception cref="MalformedDataException">The bytes are not an offer.</exception>
    public static FeedOffer Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var (feed, shard) = (new StorageId(reader.ReadUInt32()), reader.ReadUInt16());
        var rows = new (byte[], int)[reader.ReadCount(RowsMax, "pending rows")];
        for (var i = 0; i < rows.Length; i++)
        {
            var key = reader.ReadBlock(Limits.DataKeyBytesMax, "key of a pending row");
            rows[i] = key.Length == DataKey.PartitionLengthOf(key) + PendingRow.EntryKeyBytes && DataKey.TableOf(key) == feed
                ? (key.ToArray(), reader.ReadCount(Limits.RowBytesMax, "bytes of a pending row"))
                : throw new MalformedDataException($"a key that is not of a pending row of feed {feed}");
        }

        reader.ExpectEnd("the offer");
        return new FeedOffer(feed, shard, rows);
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt32(Feed.Value);
        destination.WriteUInt16((ushort)Shard);
        destination.WriteVariable((uint)Rows.Count);
        foreach (var (key, bytes) in Rows)
        {
            destination.WriteBlock(key);
            destination.WriteVariable((uint)bytes);
        }
    }
}
