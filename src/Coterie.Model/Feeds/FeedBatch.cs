using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Feeds;

/// <summary>Writes whose records have the consecutive numbers from <paramref name="First"/> to <paramref name="Last"/>. Format: docs/formats.md.</summary>
/// <param name="AppendedAt">In Unix seconds. Like <paramref name="ExpiresAt"/>, it never falls from one batch to the next, so records expire in their order.</param>
/// <param name="Writes">Marked mutations. Empty in a shard's position, which only has the numbers.</param>
public sealed record FeedBatch(long First, long Last, long AppendedAt, long ExpiresAt, IReadOnlyList<ReadOnlyMemory<byte>> Writes) : IWritable
{
    private const byte Format = 1;

    /// <summary>A row of the log ends at this size, so that a reader of a few records does not fetch a whole batch.</summary>
    private const int RowBytes = 32 * 1024;

    /// <summary>The position of a shard that has no records yet.</summary>
    public static FeedBatch None { get; } = new(1, 0, 0, 0, []);

    public int Bytes => Writes.Sum(static write => write.Length);

    /// <param name="source">Must not change while the batch is in use.</param>
    /// <exception cref="MalformedDataException">The bytes are not a batch.</exception>
    public static FeedBatch Read(ReadOnlyMemory<byte> source)
    {
        var reader = new ByteReader(source.Span);
        var (format, writes) = (reader.ReadByte(), new List<ReadOnlyMemory<byte>>());
        var batch = new FeedBatch(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), writes);
        while (format == Format && reader.Remaining > 0)
        {
            var length = reader.ReadBlock(Limits.MutationBytesMax, "write of a feed").Length;
            writes.Add(source.Slice(reader.Position - length, length));
        }

        return format == Format ? batch : throw new MalformedDataException($"feed batch format {format}; this node reads {Format}");
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(Format);
        destination.WriteInt64(First);
        destination.WriteInt64(Last);
        destination.WriteInt64(AppendedAt);
        destination.WriteInt64(ExpiresAt);
        foreach (var write in Writes)
        {
            destination.WriteBlock(write.Span);
        }
    }

    /// <summary>Numbers the writes that follow this batch.</summary>
    public FeedBatch Next(IReadOnlyList<ReadOnlyMemory<byte>> writes, long nowSeconds, int keepSeconds) =>
        Next(writes) with { AppendedAt = Math.Max(AppendedAt, nowSeconds), ExpiresAt = Math.Max(ExpiresAt, nowSeconds + keepSeconds) };

    /// <summary>Divides the batch into rows of the log. Every node that finishes the batch must get the same rows.</summary>
    public IEnumerable<FeedBatch> Rows()
    {
        var (row, writes, bytes) = (this with { Last = First - 1 }, new List<ReadOnlyMemory<byte>>(), 0);
        for (var i = 0; i < Writes.Count; i++)
        {
            writes.Add(Writes[i]);
            bytes += Writes[i].Length;
            if (bytes >= RowBytes || i == Writes.Count - 1)
            {
                yield return row = row.Next(writes);
                (writes, bytes) = ([], 0);
            }
        }
    }

    private FeedBatch Next(IReadOnlyList<ReadOnlyMemory<byte>> writes) =>
        this with { First = Last + 1, Last = Last + writes.Sum(static write => FeedRecords.CountOf(write.Span)), Writes = writes };
}
