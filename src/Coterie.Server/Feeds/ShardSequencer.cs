using System.IO.Hashing;
using Coterie.Coordinator;
using Coterie.Model.Feeds;
using Coterie.Model.Messages;

namespace Coterie.Server.Feeds;

/// <summary>Moves pending rows into one shard's log, one round at a time. Several nodes may do so at once.</summary>
/// <remarks>
/// Invariant: pending rows are read only after the head's batch is <i>finished</i>, which means published and then deleted from the pending
/// rows. The compare-and-set succeeds only if that batch is still the head. So no write is appended twice, and only the head's batch can be
/// unpublished. Its pending rows are then still offered, and whichever node gets that offer finishes it. A break has no
/// pending row, so readers also look for it in the head.
/// </remarks>
internal sealed class ShardSequencer(int shard, TimeProvider time)
{
    private const int AttemptsMax = 3;

    /// <summary>Recent keys cover the offers that can be waiting, which were made before the last few rounds.</summary>
    private const int RecentEnough = 4 * FeedOffer.RowsMax;

    /// <summary>Recent keys are also forgotten in time, since a replica that has missed a deletion offers the row until it is read again.</summary>
    private static readonly TimeSpan RecentFor = TimeSpan.FromSeconds(2);

    /// <summary>The position of the head, if this node has finished its batch.</summary>
    private FeedBatch? _finished;

    // Every replica offers a row. The hashes of keys that were just appended save reading them again.
    private HashSet<UInt128> _recent = [];
    private HashSet<UInt128> _lessRecent = [];
    private long _recentSince;

    /// <summary>Whether the row was appended a moment ago.</summary>
    public bool IsRecent(UInt128 key) => _recent.Contains(key) || _lessRecent.Contains(key);

    /// <summary>Forgets the keys that are no longer recent.</summary>
    public void Age()
    {
        if (_recent.Count >= RecentEnough || time.GetElapsedTime(_recentSince) >= RecentFor)
        {
            (_lessRecent, _recent, _recentSince) = (_recent, [], time.GetTimestamp());
        }
    }

    /// <summary>Appends the pending rows with these keys, as far as they can be read, are on a majority and fit into a batch.</summary>
    /// <returns>False if other sequencers kept taking the numbers.</returns>
    /// <exception cref="FeedUnavailableException">A request failed.</exception>
    public async Task<bool> AppendAsync(FeedRows rows, IReadOnlyCollection<byte[]> keys, long bytes)
    {
        var (log, pending) = (new ShardLog(rows, shard), new PendingWrites(rows));
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (await FinishedHeadAsync(log, pending) is not { } head)
            {
                continue;
            }

            var majority = MajorityCheck.Begin(rows, shard, keys, bytes);
            var (writes, deleted) = await pending.ReadAsync(keys);
            writes = majority is null ? writes : await majority.ConfirmAsync(writes);
            if (writes.Count == 0)
            {
                await pending.DeleteAsync(deleted);
                return true;
            }

            _finished = null;
            var batch = head.Next(Fitting(writes), rows.NowSeconds, rows.Feed.Options.KeepSeconds, rows.Feed.Options.Offset);
            if (await log.TryAppendAsync(batch))
            {
                await FinishAsync(log, pending, batch, deleted);

                // After a batch that is only a break, the next attempt appends the writes.
                if (batch.Writes.Count > 0)
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Appends the break before the feed's current period, unless the shard has it. Returns the head's position.</summary>
    /// <exception cref="FeedUnavailableException">A request failed, or other sequencers kept taking the numbers.</exception>
    public async Task<FeedBatch> BeginPeriodAsync(FeedRows rows)
    {
        var (log, pending, feed) = (new ShardLog(rows, shard), new PendingWrites(rows), rows.Feed.Options);
        for (var attempt = 0; ; attempt++)
        {
            if (await log.PositionAsync() is var position && position.Period >= feed.Period)
            {
                return position;
            }

            if (attempt == AttemptsMax)
            {
                throw new FeedUnavailableException(new(RequestResult.Overloaded, 0, 0, 0, DataPresent: false));
            }

            _finished = null;
            if (await FinishedHeadAsync(log, pending) is { } head && head.Period < feed.Period)
            {
                await log.TryAppendAsync(head.Next([], rows.NowSeconds, feed.KeepSeconds).WithBreak(feed.Period, feed.Offset));
            }
        }
    }

    /// <summary>The first writes, up to the size of the largest one that is allowed.</summary>
    private static List<ReadOnlyMemory<byte>> Fitting(List<ReadOnlyMemory<byte>> writes)
    {
        var bytes = 0L;
        return [.. writes.TakeWhile((write, i) => (bytes += write.Length) <= Limits.FeedWriteBytesMax || i == 0)];
    }

    /// <returns>Null if the head was changing while it was read.</returns>
    private async Task<FeedBatch?> FinishedHeadAsync(ShardLog log, PendingWrites pending)
    {
        if (_finished is null && await log.HeadAsync() is { } found)
        {
            await FinishAsync(log, pending, found, []);
        }

        return _finished;
    }

    /// <param name="deleted">Rows that are deleted already, but not on the replica that offered them.</param>
    private async Task FinishAsync(ShardLog log, PendingWrites pending, FeedBatch batch, List<byte[]> deleted)
    {
        await log.PublishAsync(batch);
        var keys = batch.Writes.Select(PendingWrites.KeyOf).ToList();
        await pending.DeleteAsync(keys.Concat(deleted));
        _recent.UnionWith(keys.Select(static key => XxHash128.HashToUInt128(key)));
        _finished = batch with { Writes = [] };
    }
}
