using Coterie.Cluster.Metadata.View;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Feeds;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Ranges;

/// <summary>
/// Cleans up when ranges of leaderless tables move: deletes the ranges that this node has given up, and clears a new range before the node
/// accepts writes for it. Rows left from an earlier tenure would resurrect data that was deleted meanwhile.
/// </summary>
/// <param name="evict">Evicts the cached Paxos state of a removed range.</param>
/// <param name="pending">Saves the pending writes of feeds before their rows are removed.</param>
public sealed class RangeCleaner(
    IMetadataView metadata, Horizons horizons, Action<KeyRange> evict, IStorageEngine engine, IStorageWriter writer, TimeProvider time,
    PendingHandover pending, ILogger<RangeCleaner> logger) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private volatile ClusterMetadata _followed = ClusterMetadata.Empty;

    /// <summary>Whether this node has given up its last ranges, and may not have saved their pending writes yet.</summary>
    public bool HoldsPendingWrites(NodeId self) =>
        metadata.Current.Ring.Departing.Contains(self) && !_followed.Ring.Departing.Contains(self) && pending.Tables().Count > 0;

    protected override async Task RunAsync()
    {
        while (true)
        {
            // A change of the nodes also triggers a cleanup, since adding a node during a cleanup rebuilds the ranges' entries in the horizon index.
            var current = metadata.Current;
            var isFollowed = ReferenceEquals(current.Ring, _followed.Ring) && ReferenceEquals(current.Nodes, _followed.Nodes);

            // A new table's states are stored at once. After the next move, a missing one could be taken for one that was forgotten.
            var isSettled = isFollowed && current.NextStorageId == _followed.NextStorageId;
            if (!isSettled && (current.Ring.Epoch == Epoch.Zero || await TryFollowAsync(hasMoved: !isFollowed)))
            {
                _followed = current;
            }

            await Task.Delay(time.UntilNext(Interval), time, Stopping);
        }
    }

    /// <summary>Runs one cleanup. Returns false if work remains.</summary>
    /// <param name="hasMoved">False if only tables were added, so that no range needs to be cleared.</param>
    private async Task<bool> TryFollowAsync(bool hasMoved)
    {
        try
        {
            // Pending rows come last: saving them needs room, which a full disk has only after the other rows are gone.
            var entries = hasMoved ? horizons.Index.All() : [];
            var ofFeeds = pending.Tables();
            foreach (var entry in entries.OrderBy(entry => ofFeeds.Contains(entry.Table)))
            {
                Stopping.ThrowIfCancellationRequested();
                if (!entry.IsMember || !entry.IsOpen)
                {
                    foreach (var span in entry.Group.Ranges)
                    {
                        await ClearAsync(entry, KeyRange.OfTokens(entry.Table, span.Start, span.End), ofFeeds.Contains(entry.Table));
                    }
                }

                if (entry is { IsMember: true, IsOpen: false })
                {
                    await horizons.Index.OpenAsync(entry);
                }
            }

            await horizons.SettleAsync();

            // A rise of the format level may have replaced the entries meanwhile with closed ones.
            return !hasMoved || horizons.Index.Members().TrueForAll(static entry => entry.IsOpen);
        }
        catch (Exception exception) when (exception is IOException or StorageCorruptException or StorageFailedException)
        {
            // Usually a full disk. Until the retry succeeds, new ranges that have not been cleared accept no writes.
            ReplicaLog.RangesNotFollowed(logger, exception);
            return false;
        }
    }

    private async Task ClearAsync(GroupEntry entry, KeyRange range, bool hasPendingRows)
    {
        if (IsEmpty(range))
        {
            return;
        }

        if (hasPendingRows)
        {
            await pending.SaveAsync(range, Stopping);
        }

        var removal = new RangeRemoval(range, evict);
        if (!writer.TryEnqueue(removal) || await removal.Done != WriteResult.Durable)
        {
            throw new IOException("Rows of a range that this node no longer owns could not be removed.");
        }

        ReplicaLog.RangeRemoved(logger, entry.Table);
    }

    private bool IsEmpty(KeyRange range) => engine.HasNoRows(range) && PartitionStates.IsEmpty(engine, range);
}
