using System.Buffers;
using Coterie.Coordinator.Reads;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Server.Feeds;

/// <summary>
/// The log of one shard. A batch gets its numbers by a compare-and-set on the shard's head, and is then <i>published</i>: copied to the
/// segments that readers use. Every method throws <see cref="FeedUnavailableException"/> if a request fails.
/// </summary>
internal sealed class ShardLog(FeedRows rows, int shard)
{
    private static readonly RowSlice[] PositionOnly = [RowSlice.Of(FeedLogKeys.PositionRow)];

    private readonly ReadOnlyMemory<byte> _head = FeedLogKeys.HeadOf(shard);

    /// <summary>Whether the batch may be read. The feed's <c>keep_seconds</c> may be less now than when it was written.</summary>
    public bool IsKept(FeedBatch batch) => Math.Min(batch.ExpiresAt, batch.AppendedAt + rows.Feed.Options.KeepSeconds) > rows.NowSeconds;

    /// <summary>Reads the numbers of the latest batch, without its writes.</summary>
    /// <param name="client">The client's read whose consistency level applies; null for QUORUM.</param>
    public async Task<FeedBatch> PositionAsync(ReadRequest? client = null) =>
        (await ReadAsync(_head, PositionOnly, 1, client)).Rows.LastOrDefault(FeedBatch.None);

    /// <summary>Reads the latest batch. It has no writes once they have expired. Null unless its two rows were read together.</summary>
    public async Task<FeedBatch?> HeadAsync()
    {
        var (found, isAll) = await ReadAsync(_head, [RowSlice.All], 2, client: null);
        return found is [var position, var batch] ? position.First == batch.First ? batch : null
            : isAll ? found.LastOrDefault(FeedBatch.None)
            : null;
    }

    /// <summary>Reads rows of the number's segment in order, from the row that has the number or else from the next one that is left.</summary>
    public Task<(List<FeedBatch> Rows, bool IsAll)> RowsFromAsync(long number, int limit, ReadRequest? client = null) => ReadAsync(
        FeedLogKeys.PartitionOf(shard, FeedLogKeys.SegmentOf(number)), [RowSlice.All with { Start = FeedLogKeys.RowOf(number) }], limit, client);

    /// <summary>Makes the batch the head, unless another batch has taken its numbers.</summary>
    public Task<bool> TryAppendAsync(FeedBatch batch)
    {
        var mutation = new ArrayBufferWriter<byte>(batch.Bytes + 256);
        var writer = Begin(mutation, _head);

        // Numbers only rise, so they can serve as timestamps.
        var timestamp = new WriteTimestamp(batch.Last);
        writer.Entry(FeedLogKeys.PositionRow.Span, RowOf(batch with { Writes = [] }, timestamp, expires: false));
        writer.Entry(FeedLogKeys.BatchRow.Span, RowOf(batch, timestamp, expires: true));
        writer.Finish();
        return rows.WriteIfAsync(
            rows.CommandOf(rows.Feed.Log, _head, PositionOnly, 2),
            found => BatchesIn(found).LastOrDefault(FeedBatch.None).Last == batch.First - 1,
            mutation.WrittenMemory);
    }

    /// <summary>Writes the batch's rows to every segment that has some of their numbers. Doing that twice changes nothing.</summary>
    public Task PublishAsync(FeedBatch batch) => Task.WhenAll(
        from row in batch.Rows()
        from segment in SegmentsOf(row)
        group row by segment into ofSegment
        select PublishAsync(FeedLogKeys.PartitionOf(shard, ofSegment.Key), ofSegment));

    private static IEnumerable<long> SegmentsOf(FeedBatch row)
    {
        for (var segment = FeedLogKeys.SegmentOf(row.First); segment <= FeedLogKeys.SegmentOf(row.Last); segment++)
        {
            yield return segment;
        }
    }

    private static ReadOnlySpan<byte> RowOf(FeedBatch batch, WriteTimestamp timestamp, bool expires)
    {
        var value = batch.ToBytes();
        var encoded = new ArrayBufferWriter<byte>(value.Length + 128);
        var row = new RowWriter(encoded);
        row.SimpleColumn(default, new Cell
        {
            Kind = expires ? CellKind.Expiring : CellKind.Plain,
            Timestamp = timestamp,
            Value = value,
            TtlSeconds = (int)Math.Clamp(batch.ExpiresAt - batch.AppendedAt, 1, int.MaxValue),
            ExpiresAtSeconds = batch.ExpiresAt,
        });
        row.Finish();
        return encoded.WrittenSpan;
    }

    private Task PublishAsync(ReadOnlyMemory<byte> segment, IEnumerable<FeedBatch> parts)
    {
        var mutation = new ArrayBufferWriter<byte>();
        var writer = Begin(mutation, segment);
        foreach (var part in parts)
        {
            writer.Entry(FeedLogKeys.RowOf(part.Last).Span, RowOf(part, new WriteTimestamp(1), expires: true));
        }

        writer.Finish();
        return rows.WriteAsync(rows.Feed.Log, Partitioner.TokenOf(segment.Span), mutation.WrittenMemory);
    }

    private MutationWriter Begin(ArrayBufferWriter<byte> destination, ReadOnlyMemory<byte> partitionKey) =>
        new(destination, rows.Feed.Log.StorageId, Partitioner.TokenOf(partitionKey.Span), rows.Now, partitionKey.Span);

    private async Task<(List<FeedBatch> Rows, bool IsAll)> ReadAsync(
        ReadOnlyMemory<byte> partitionKey, RowSlice[] slices, int limit, ReadRequest? client)
    {
        var read = await rows.ReadAsync(rows.Feed.Log, rows.CommandOf(rows.Feed.Log, partitionKey, slices, limit), client);
        FeedUnavailableException.ThrowUnlessSuccess(read.Outcome);
        return ([.. BatchesIn(read.Partitions)], read.Exhausted);
    }

    private IEnumerable<FeedBatch> BatchesIn(IReadOnlyList<PartitionRows> found) =>
        found.SelectMany(static partition => partition.Rows).Select(rows.ValueOf).OfType<ReadOnlyMemory<byte>>().Select(FeedBatch.Read);
}
