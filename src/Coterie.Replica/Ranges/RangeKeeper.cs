using Coterie.Cluster.Metadata;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Paxos;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Ranges;

/// <summary>
/// Follows the ranges of leaderless tables that move between nodes: removes what this node keeps no more, and makes room where it is new before it takes anything. Rows from
/// an earlier time in which it kept a range must not be there when it does so again: what was deleted meanwhile would come back with them.
/// </summary>
public sealed class RangeKeeper(
    IMetadataView metadata, Horizons horizons, IStorageEngine engine, IStorageWriter writer, TimeProvider time, ILogger<RangeKeeper> logger) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    protected override async Task RunAsync()
    {
        var followed = ClusterMetadata.Empty;
        while (true)
        {
            // A node that is added while ranges are followed begins them anew in the index.
            var current = metadata.Current;
            var isFollowed = ReferenceEquals(current.Ring, followed.Ring) && ReferenceEquals(current.Nodes, followed.Nodes);
            if (!isFollowed && current.Ring.Epoch > Epoch.Zero && await TryFollowAsync())
            {
                followed = current;
            }

            await Task.Delay(time.UntilNext(Interval), time, Stopping);
        }
    }

    /// <summary>False: something is left to be done.</summary>
    private async Task<bool> TryFollowAsync()
    {
        try
        {
            foreach (var entry in horizons.Index.All())
            {
                Stopping.ThrowIfCancellationRequested();
                if (!entry.IsMember || !entry.IsOpen)
                {
                    foreach (var span in entry.Group.Ranges)
                    {
                        await ClearAsync(entry, KeyRange.OfTokens(entry.Table, span.Start, span.End));
                    }
                }

                if (entry is { IsMember: true, IsOpen: false })
                {
                    await horizons.Index.OpenAsync(entry);
                }
            }

            await horizons.SettleAsync();
            return true;
        }
        catch (Exception exception) when (exception is IOException or StorageCorruptException or StorageFailedException)
        {
            // A full disk, most often: what is not open takes nothing meanwhile.
            ReplicaLog.RangesNotFollowed(logger, exception);
            return false;
        }
    }

    private async Task ClearAsync(GroupEntry entry, KeyRange range)
    {
        if (IsEmpty(range))
        {
            return;
        }

        var removal = new RangeRemoval(range, engine.Format);
        if (!writer.TryEnqueue(removal) || await removal.Done != WriteResult.Durable)
        {
            throw new IOException("Rows of a range that this node no longer owns could not be removed.");
        }

        ReplicaLog.RangeRemoved(logger, entry.Table);
    }

    private bool IsEmpty(KeyRange range) => engine.HasNoRows(range) && (engine.Format < StorageAreas.AgreementsSince || PartitionStates.IsEmpty(engine, range));

    /// <summary>Rows, and what was agreed on. The leaves are told by the writer, and the entries of indexes go by their own sweep.</summary>
    private sealed class RangeRemoval(KeyRange range, Model.Formats.FormatLevel format) : AwaitedWrite
    {
        public override int Bytes => range.Lower.Length + range.Upper.Length;

        public override bool MayUseReserve => true;

        public override void AppendTo(StorageBatch batch)
        {
            batch.DeleteRange(StorageArea.Data, range.Lower, range.Upper);
            if (format >= StorageAreas.AgreementsSince)
            {
                PartitionStates.Remove(range, batch);
            }
        }
    }
}
