using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Node;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Backups;

/// <summary>Writes this node's part of one backup: makes a checkpoint of the store, and uploads it. Each instance runs once.</summary>
internal sealed class PartWriter(CoterieNode node, RocksEngine engine, LackingRanges lacking, PartUpload upload, ILogger logger)
{
    private volatile PartProgress? _result;

    public string Id { get; } = Guid.NewGuid().ToString("N");

    public PartUpload Upload => upload;

    public PartProgress Progress => _result ?? upload.Progress;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Find the lacking ranges before the checkpoint: a complete range might then be listed, but never the reverse.
            var before = node.Metadata;
            var lacks = await lacking.FindAsync(cancellationToken);
            using (var checkpoint = await engine.TemporarySnapshotAsync())
            {
                var metadata = node.Metadata;
                var description = PartDescription.Of(upload.Backup, node.Id, before, metadata, node.Time.GetUtcNow(), lacks) with
                {
                    StampCeilings = StampCeilingsOf(metadata),
                };
                if (node.Sweeps is not { IsHeld: true } sweeps)
                {
                    throw new BackupException("it took too long to flush memory to disk: "
                        + "in the meantime the node may have swept tombstones for data that other nodes still have");
                }

                // The object store is first used after this, so a slow one never holds up sweeps.
                sweeps.Release();
                var rows = await Task.Factory.StartNew(
                    () => RowFiles.Of(checkpoint.Path, RowMerge.Merge, logger),
                    cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
                var disk = new DriveInfo(checkpoint.Path);
                await CheckpointSpace.WatchAsync(
                    token => upload.RunAsync(checkpoint.Path, rows, description, metadata, token),
                    () => disk.AvailableFreeSpace, node.Time, cancellationToken);
            }

            _result = upload.Progress with { Done = true, Lacks = lacks };
        }
        catch (Exception exception)
        {
            // On any failure, this node's part of the backup is not written, and the coordinator gets the reason.
            node.Sweeps?.Release();
            _result = new PartProgress(true, exception.Message, 0, 0, []);
        }
    }

    /// <summary>Must be called after the checkpoint, so that the ceilings cover its rows.</summary>
    private Dictionary<uint, long>? StampCeilingsOf(ClusterMetadata metadata) => metadata.FormatLevel < StampCeilings.Since
        ? null
        : metadata.Stored.Values.Where(static keyspace => !keyspace.IsLeaderBased).SelectMany(static keyspace => keyspace.Tables.Values)
            .Where(static table => table.Timestamps == TimestampSource.Server)
            .ToDictionary(static table => table.StorageId.Value, table => node.Stamps.GreatestOf(table.StorageId).Microseconds);
}
