using System.Buffers;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Wire;

namespace Coterie.Model.Feeds;

/// <summary>Writes whose records have the consecutive numbers from <paramref name="First"/> to <paramref name="Last"/>. Format: docs/formats.md.</summary>
/// <param name="AppendedAt">In Unix seconds. Like <paramref name="ExpiresAt"/>, it never falls from one batch to the next, so records expire in their order.</param>
/// <param name="Writes">Marked mutations. Empty in a shard's position, which only has the numbers.</param>
public sealed record FeedBatch(long First, long Last, long AppendedAt, long ExpiresAt, IReadOnlyList<ReadOnlyMemory<byte>> Writes) : IWritable
{
    private const byte Format = 1;
    private const byte FormatWithPeriod = 2;

    /// <summary>A row of the log ends at this size, so that a reader of a few records does not fetch a whole batch.</summary>
    private const int RowBytes = 32 * 1024;

    /// <summary>The position of a shard that has no records yet.</summary>
    public static FeedBatch None { get; } = new(1, 0, 0, 0, []);

    /// <summary>The shard's <see cref="FeedOptions.Period"/> after this batch. It never falls.</summary>
    public int Period { get; init; }

    /// <summary>Whether <see cref="Last"/> is a <i>break</i>: a number without a record, which no read passes.</summary>
    public bool EndsWithBreak { get; init; }

    public int Bytes => Writes.Sum(static write => write.Length);

    /// <param name="source">Must not change while the batch is in use.</param>
    /// <exception cref="MalformedDataException">The bytes are not a batch.</exception>
    public static FeedBatch Read(ReadOnlyMemory<byte> source)
    {
        var reader = new ByteReader(source.Span);
        var (format, writes) = (reader.ReadByte(), new List<ReadOnlyMemory<byte>>());
        if (format is not (Format or FormatWithPeriod))
        {
            throw new MalformedDataException($"feed batch format {format}; this node reads {Format} and {FormatWithPeriod}");
        }

        var batch = new FeedBatch(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), writes)
        {
            Period = format == FormatWithPeriod ? reader.ReadInt32() : 0,
            EndsWithBreak = format == FormatWithPeriod && reader.ReadBoolean("break"),
        };
        while (reader.Remaining > 0)
        {
            var length = reader.ReadBlock(Limits.MutationBytesMax, "write of a feed").Length;
            writes.Add(source.Slice(reader.Position - length, length));
        }

        return batch;
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(Period > 0 ? FormatWithPeriod : Format);
        destination.WriteInt64(First);
        destination.WriteInt64(Last);
        destination.WriteInt64(AppendedAt);
        destination.WriteInt64(ExpiresAt);
        if (Period > 0)
        {
            destination.WriteInt32(Period);
            destination.WriteBoolean(EndsWithBreak);
        }

        foreach (var write in Writes)
        {
            destination.WriteBlock(write.Span);
        }
    }

    public bool IsBreak(long number) => EndsWithBreak && number == Last;

    /// <summary>Numbers the writes up to the first of a later period. If the first one is such a write, returns only a break.</summary>
    /// <remarks>
    /// A late write of an earlier period may have been deleted or truncated while the feed was off. A reader that has started after the
    /// last break would keep it, so another break follows.
    /// </remarks>
    /// <param name="offset">The feed's <see cref="FeedOptions.Offset"/>.</param>
    public FeedBatch Next(IReadOnlyList<ReadOnlyMemory<byte>> writes, long nowSeconds, int keepSeconds, long offset = 0)
    {
        var taken = writes.TakeWhile(write => PeriodOf(write) <= Period).ToList();
        var next = Next(taken) with
        {
            AppendedAt = Math.Max(AppendedAt, nowSeconds),
            ExpiresAt = Math.Max(ExpiresAt, nowSeconds + keepSeconds),
        };
        return taken.Count == 0 && writes.Count > 0 ? next.WithBreak(PeriodOf(writes[0]), offset)
            : taken.Exists(write => PeriodOf(write) < Period) ? next.WithBreak(Period, offset)
            : next;
    }

    /// <summary>Adds a break, after which the shard is in the given period.</summary>
    /// <param name="offset">The feed's <see cref="FeedOptions.Offset"/>.</param>
    public FeedBatch WithBreak(int period, long offset = 0) =>
        this with { Last = Math.Max(Last + 1, offset + FeedOptions.TakeOverBreakOf(period)), Period = period, EndsWithBreak = true };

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

        if (EndsWithBreak)
        {
            yield return this with { First = Last, Writes = [] };
        }
    }

    private static int PeriodOf(ReadOnlyMemory<byte> write) => new MutationReader(write.Span).Mark?.Period ?? 0;

    private FeedBatch Next(IReadOnlyList<ReadOnlyMemory<byte>> writes) => this with
    {
        First = Last + 1,
        Last = Last + writes.Sum(static write => FeedRecords.CountOf(write.Span)),
        Writes = writes,
        EndsWithBreak = false,
    };
}
