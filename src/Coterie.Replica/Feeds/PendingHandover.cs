using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Storage;

namespace Coterie.Replica.Feeds;

/// <summary>
/// Hands over a feed's pending writes in a range that this node has given up. It saves them as logged batches, whose replay sends
/// them to the range's new replicas.
/// </summary>
/// <remarks>
/// A failed write may have reached only this node, between the last comparison of its table and that of the pending rows. The other
/// replicas then have the write's row without its pending row, or the reverse. The batch gives them both.
/// </remarks>
public sealed class PendingHandover(ClusterContext cluster, IStorageEngine engine)
{
    private const int StepRowsMax = 4 * FeedOffer.RowsMax;

    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(200);

    /// <summary>The storage ids of the tables of pending rows, including those of dropped tables.</summary>
    public HashSet<StorageId> Tables() =>
    [
        .. from keyspace in cluster.Metadata.Current.Stored.Values
           from table in keyspace.Tables.Values
           from feed in table.Feeds
           select feed.Options.Id,
    ];

    /// <param name="range">Keys of one of the <see cref="Tables"/>.</param>
    /// <exception cref="IOException">A batch could not be stored.</exception>
    public async Task SaveAsync(KeyRange range, CancellationToken cancellationToken)
    {
        for (var next = range.Lower; next is { } from;)
        {
            if (StorageWork<Step>.TryRun(engine, () => Read(from, range.Upper)) is { } reading
                && await reading is var step
                && (step.Writes.Count == 0 || await TryStoreAsync(step.Writes, cancellationToken)))
            {
                next = step.Next;
            }
            else
            {
                await Task.Delay(BusyPause, cluster.Time, cancellationToken);
            }
        }
    }

    /// <returns>False if no holder accepts the batch for now.</returns>
    private async Task<bool> TryStoreAsync(List<ReadOnlyMemory<byte>> writes, CancellationToken cancellationToken)
    {
        // Store the batch on this node, unless the node is at the end of its leave and accepts no batches. Then use another member.
        var metadata = cluster.Metadata.Current;
        var holders = cluster.Gate.IsClosed ? metadata.Nodes.Keys.Except(metadata.Ring.Departing) : [cluster.Self];
        foreach (var holder in holders.Where(cluster.Liveness.IsAlive))
        {
            var batch = new BatchRecord(cluster.Ids.NextGuid(), [holder], writes).ToBytes();
            var timeout = StoreTimeout + TransferTime.OnNarrowLink(batch.Length);
            var (_, status, _) = await cluster.Messenger.AskAsync(holder, Verb.BatchStore, batch, timeout, cancellationToken);
            if (status == ReplyStatus.Ok)
            {
                return true;
            }

            if (holder == cluster.Self && status != ReplyStatus.Overloaded)
            {
                throw new IOException("A feed's pending writes in a range that this node no longer owns could not be saved.");
            }
        }

        return false;
    }

    private Step Read(byte[] from, byte[] upper)
    {
        var writes = new List<ReadOnlyMemory<byte>>();
        using var cursor = engine.Scan(StorageArea.Data, from, upper, reverse: false);
        for (var (rows, bytes) = (0, 0); cursor.MoveNext(); rows++)
        {
            if (rows == StepRowsMax || writes.Count == FeedOffer.RowsMax || bytes > FeedOffer.BytesEnough)
            {
                return new Step(writes, cursor.Key.ToArray());
            }

            var row = new RowReader(cursor.Value);
            if (!PendingRow.IsDeleted(cursor.Value) && row.MoveNext())
            {
                writes.Add(row.Cell.Value.ToArray());
                bytes += row.Cell.Value.Length;
            }
        }

        return new Step(writes, null);
    }

    /// <param name="Next">The key at which the scan continues; null at its end.</param>
    private sealed record Step(List<ReadOnlyMemory<byte>> Writes, byte[]? Next);
}
