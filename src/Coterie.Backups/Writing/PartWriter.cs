using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Stores;
using Coterie.Host.Backups;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Backups.Writing;

/// <summary>Writes this node's part of one backup: makes a checkpoint of the store, and uploads it. Each instance runs once.</summary>
/// <param name="isOfDatacenter">Whether only this data centre takes part in the backup.</param>
internal sealed class PartWriter(BackupContext node, PartUpload upload, bool isOfDatacenter)
{
    private volatile PartProgress? _result;

    public string Id { get; } = node.Ids.NextGuid().ToString("N");

    public PartUpload Upload => upload;

    public PartProgress Progress => _result ?? upload.Progress;

    private IBackupDisk Disk => node.Storage.Disk;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Catch up with the metadata, so that this node knows every table that the coordinator knows. Its part would count as complete
            // for a table that it does not know.
            await node.Cluster.CatchUpAsync();

            // A range is listed as lacking if it was so at any time before the checkpoint ended.
            var before = node.Metadata;
            var (checkpoint, lacks) = await node.Replica.CopyAsync(Disk.MakeCheckpointAsync, isOfDatacenter, cancellationToken);
            try
            {
                // Resume the sweeps before the object store is first used, so that a slow one never delays them.
                if (!node.Replica.ReleaseSweeps())
                {
                    throw new BackupException("it took too long to flush memory to disk: "
                        + "in the meantime the node may have swept tombstones for data that other nodes still have");
                }

                var metadata = node.Metadata;
                lacks.AddRange(BackupPlacement.ChangedFor(node.Self, before, metadata));
                await UploadAsync(checkpoint, before, metadata, lacks, cancellationToken);
            }
            finally
            {
                Disk.DeleteFolder(checkpoint);
            }

            _result = upload.Progress with { Done = true, Lacks = lacks };
        }
        catch (Exception exception)
        {
            // On any failure, this node's part of the backup is not written, and the coordinator gets the reason.
            node.Replica.ReleaseSweeps();
            _result = new PartProgress(true, exception.Message, 0, 0, []);
        }
    }

    private async Task UploadAsync(
        string checkpoint, ClusterMetadata before, ClusterMetadata metadata, List<LackingRange> lacks, CancellationToken cancellationToken)
    {
        var description = PartDescription.Of(upload.Backup, node.Self, before, metadata, node.Time.GetUtcNow(), lacks) with
        {
            StampCeilings = StampCeilingsOf(metadata),
        };

        var files = await Disk.ListFilesAsync(checkpoint, cancellationToken);
        await CheckpointSpace.WatchAsync(
            token => upload.RunAsync(files, description, metadata, token), () => Disk.FreeBytes, node.Time, cancellationToken);
    }

    /// <summary>
    /// Returns the timestamp ceilings of the leaderless tables with server timestamps, by storage id. It must be called after the
    /// checkpoint, so that the ceilings cover the checkpoint's rows.
    /// </summary>
    private Dictionary<uint, long> StampCeilingsOf(ClusterMetadata metadata) =>
        metadata.Stored.Values.Where(static keyspace => !keyspace.IsLeaderBased).SelectMany(static keyspace => keyspace.Tables.Values)
            .Where(static table => table.Timestamps == TimestampSource.Server)
            .ToDictionary(static table => table.StorageId.Value, table => node.Replica.StampCeilingOf(table.StorageId).Microseconds);
}
