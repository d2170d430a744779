using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Feeds;

/// <summary>
/// The keys of a feed's log. A shard has one partition for its head, and one for each <i>segment</i> of its numbers. A row of a segment
/// is a <see cref="FeedBatch"/>, under its last number.
/// </summary>
public static class FeedLogKeys
{
    /// <summary>The numbers in a segment. Part of the storage format.</summary>
    public const int SegmentLength = 16_384;

    private const long HeadSegment = -1;

    internal static ImmutableArray<ColumnSchema> Columns { get; } =
    [
        new("shard", ColumnKind.PartitionKey, NativeType.Int, 0, false, default),
        new("segment", ColumnKind.PartitionKey, NativeType.BigInt, 1, false, default),
        new("last", ColumnKind.Clustering, NativeType.BigInt, 0, false, default),
        new("batch", ColumnKind.Regular, NativeType.Blob, 0, false, default),
    ];

    /// <summary>The row of the head that has the numbers of the latest batch, without its writes.</summary>
    public static ReadOnlyMemory<byte> PositionRow { get; } = RowOf(0);

    /// <summary>The row of the head that has the whole latest batch.</summary>
    public static ReadOnlyMemory<byte> BatchRow { get; } = RowOf(1);

    public static long SegmentOf(long number) => (number - 1) / SegmentLength;

    public static long LastOf(long segment) => (segment + 1) * SegmentLength;

    public static ReadOnlyMemory<byte> HeadOf(int shard) => PartitionOf(shard, HeadSegment);

    public static ReadOnlyMemory<byte> PartitionOf(int shard, long segment)
    {
        var key = new ArrayBufferWriter<byte>(32);
        Span<byte> value = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt32BigEndian(value, shard);
        CompositeKey.WritePart(key, value[..sizeof(int)]);
        BinaryPrimitives.WriteInt64BigEndian(value, segment);
        CompositeKey.WritePart(key, value);
        return key.WrittenMemory;
    }

    /// <summary>The entry key of a number, in the log as in the table of records.</summary>
    public static ReadOnlyMemory<byte> RowOf(long number)
    {
        var key = new ArrayBufferWriter<byte>(16);
        Span<byte> value = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, number);
        EntryKey.BeginRow(key);
        EntryKey.WriteClustering(Columns[2], value, key);
        return key.WrittenMemory;
    }

    /// <summary>The least number whose entry key is not below the bound; null if the bound names no number.</summary>
    public static long? NumberFrom(ReadOnlySpan<byte> bound)
    {
        if (bound.Length < PositionRow.Length)
        {
            return null;
        }

        var value = new ArrayBufferWriter<byte>(16);
        EntryKey.ReadClustering(Columns[2], bound[1..], value);
        var number = Math.Min(BinaryPrimitives.ReadInt64BigEndian(value.WrittenSpan), long.MaxValue - (2 * SegmentLength));
        return bound.Length > PositionRow.Length ? number + 1 : number;
    }
}
