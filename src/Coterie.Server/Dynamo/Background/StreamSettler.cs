using Coterie.Cluster.Clocks;
using Coterie.Dynamo.Streams;
using Coterie.Dynamo.Tables;
using Coterie.Model.Feeds;
using Coterie.Model.Items;
using Coterie.Model.Reads;
using Coterie.Server.Dynamo.Items;

namespace Coterie.Server.Dynamo.Background;

/// <summary>Takes streams from ENABLING to ENABLED and from DISABLING to DISABLED, and removes them once their records have expired.</summary>
/// <remarks>
/// Both steps scan the stream's pending rows. The scan passes a read barrier in every Raft group, so each leader has this node's metadata
/// afterwards, and refuses writes that were built without it. See docs/decisions/0034-streams.md.
/// </remarks>
/// <param name="expiryTime">The clock by which records expire.</param>
internal sealed class StreamSettler(LoopParts parts, TimeProvider expiryTime) : TableLoop(parts, TimeSpan.FromMilliseconds(500))
{
    protected override bool Concerns(DynamoTable table) => table.Definition.Streams.Any(static stream => stream.SettledAt is null || !stream.Feed.IsOn);

    protected override async Task VisitAsync(DynamoTable table)
    {
        foreach (var stream in Parts.IsFirstWorker(table) ? DynamoStream.AllOf(table) : [])
        {
            if (stream.Definition.SettledAt is not { } settled)
            {
                await SettleAsync(stream);
            }
            else if (stream.Feed.Options is { IsOn: false } feed && settled.AddSeconds(feed.KeepSeconds) < expiryTime.GetConfirmedNow())
            {
                await Parts.Items.Tables.ChangeAsync(table, now => now with { Streams = now.Streams.RemoveAll(one => one.Feed == feed) });
            }
        }
    }

    private async Task SettleAsync(DynamoStream stream)
    {
        var feed = stream.Feed.Options;
        if (await HasPendingRowsAsync(stream) && !feed.IsOn)
        {
            return;
        }

        // A pending row is deleted only after it has its numbers, so the ends cover every write that was acknowledged before the scan.
        var ends = await Task.WhenAll(Enumerable.Range(0, feed.IsOn ? 0 : feed.Shards).Select(shard => Parts.Items.Streams.NewestAsync(stream, shard)));
        await Parts.Items.Tables.ChangeAsync(stream.Table, now => now with { Streams = [.. now.Streams.Select(Settled)] });

        // Readers may have seen the ends that another node has set, so those must stay.
        ItemStream Settled(ItemStream one) => one.Feed == feed && one.SettledAt is null
            ? one with { SettledAt = DateTimeOffset.FromUnixTimeMilliseconds(expiryTime.GetUtcNow().ToUnixTimeMilliseconds()), Ends = [.. ends] }
            : one;
    }

    /// <summary>Always scans to the end, so that it reaches every group.</summary>
    private async Task<bool> HasPendingRowsAsync(DynamoStream stream)
    {
        var (pending, found) = (stream.Feed.Pending, false);
        var all = new ReadCommand
        {
            Table = pending.StorageId, NowSeconds = Parts.Items.Rows.NowSeconds, IsLiveOnly = true,
            Token = Token.Minimum, EndToken = new Token(long.MaxValue), Slices = [RowSlice.All], Limit = RowsAtOnce,
        };
        for (var cursor = new RowCursor(Parts.Items.Rows, stream.Table, pending, all, isConsistent: true); !cursor.IsAtEnd;)
        {
            Stopping.ThrowIfCancellationRequested();
            found |= (await cursor.NextAsync(RowsAtOnce)).Exists(static row => !PendingRow.IsDeleted(row.Row.Span));
        }

        return found;
    }
}
