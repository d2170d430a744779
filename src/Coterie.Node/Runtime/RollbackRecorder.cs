using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Feeds;
using Coterie.Model.Metadata;
using Coterie.Storage.Rocks;

namespace Coterie.Node.Runtime;

/// <summary>
/// Records in the metadata log that the cluster has started on a snapshot, which also gives the feeds a break. Below format level 12, they
/// get only that break. See docs/decisions/0052-rollbacks.md.
/// </summary>
/// <param name="change">The entry to propose.</param>
/// <param name="hasFeeds">Whether the snapshot has feeds, whose cursors must not be used before the break.</param>
internal sealed class RollbackRecorder(NodeContext node, ClusterRuntime cluster, MetadataChange change, bool hasFeeds) : BackgroundLoop
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _mayServe = new();
    private volatile string? _obstacle;

    /// <summary>Completes once the entry is decided, or earlier if nothing depends on it.</summary>
    public Task MayServe => _mayServe.Task;

    /// <summary>Why the node still waits for the entry; null unless an attempt has failed.</summary>
    public string? Obstacle => MayServe.IsCompleted ? null : _obstacle;

    /// <summary>
    /// Takes the snapshot's mark into the store. Returns null if no rollback is to be recorded. Call it before the node listens, while the
    /// metadata is still that of the snapshot.
    /// </summary>
    /// <exception cref="IOException">The store could not be written.</exception>
    public static async Task<RollbackRecorder?> PrepareAsync(NodeContext node, ClusterRuntime cluster)
    {
        var (metadata, mark) = (cluster.Metadata.Current, node.Parts.SnapshotMark);
        var (isDeclared, canRecord) = (mark == SnapshotMark.Declared, metadata.FormatLevel >= RecordRollback.Since);
        if (isDeclared)
        {
            await node.Store.ClearVerdictAsync();
        }

        // The snapshots were not taken at one instant, so each may remember later states of the others.
        if (isDeclared || (mark is not null && canRecord))
        {
            await node.Store.ForgetPeersAsync();
        }

        if (mark is not null && canRecord)
        {
            await node.Timeline.SetAsync(new Timeline(metadata.Rollback, isDeclared ? Rollback.Declared : Timeline.SnapshotNamed(mark)));
            node.Parts.RemoveSnapshotMark?.Invoke();
        }

        var breaks = BreakFeeds.Of(metadata);
        return cluster.Timeline is { Pending: { } snapshot, Last.Time: var previous }
            ? new(node, cluster, new RecordRollback(new Rollback(0, previous, snapshot)), hasFeeds: !breaks.Feeds.IsEmpty)
            : mark is not null ? new(node, cluster, breaks, hasFeeds: !breaks.Feeds.IsEmpty)
            : null;
    }

    protected override async Task RunAsync()
    {
        // A node without peers serves at ONE. But if a peer answers that is not on the snapshot, this node may be alone on it by mistake.
        if (!hasFeeds && cluster.Metadata.HasRecoveredVotes && cluster.Messenger.PeerTimelines.Conflicts.Count == 0)
        {
            _mayServe.TrySetResult();
        }

        for (var attempt = 0; (hasFeeds || change is RecordRollback) && !await TryRecordAsync(logsWait: attempt == 1); attempt++)
        {
            await Task.Delay(Pause, node.Time, Stopping);
        }

        _mayServe.TrySetResult();
        if (change is BreakFeeds)
        {
            node.Parts.RemoveSnapshotMark?.Invoke();
        }
    }

    private async Task<bool> TryRecordAsync(bool logsWait)
    {
        try
        {
            if ((await cluster.Metadata.ChangeSchemaAsync(change, Stopping)).Outcome is { Refusal: not ChangeRefusal.None } refused)
            {
                _mayServe.TrySetResult();
                throw new InvalidOperationException($"The rollback could not be recorded: {refused.Message}");
            }

            if (change is RecordRollback)
            {
                node.Log.RollbackRecorded();
            }

            if (hasFeeds)
            {
                node.Log.FeedsBroken();
            }

            return true;
        }
        catch (MetadataUnavailableException unavailable)
        {
            var need = hasFeeds ? "its feeds need a break first" : "most voters must start on it too";
            _obstacle = $"it has started on a snapshot, and {need}. {unavailable.Message}";
            if (logsWait && Obstacle is { } obstacle)
            {
                node.Log.Lonely(obstacle);
            }

            return false;
        }
    }
}
