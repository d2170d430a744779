using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Stores;
using Coterie.Host.Backups;
using Coterie.Model.Messages;
using Coterie.Model.Threading;

namespace Coterie.Backups.Restores;

/// <summary>Copies slices for all restores that this node works for, as their contact nodes order, and owns the scratch folder.</summary>
internal sealed class RestoreWorker : IAsyncDisposable
{
    public const string SlicePath = "/restore-slice";

    /// <summary>
    /// The number of concurrent restores at which this node refuses work from other contact nodes. Each restore takes memory and disk
    /// space.
    /// </summary>
    private const int SharesMax = 4;

    private readonly TrackedLock _lock = new();
    private readonly Dictionary<Guid, (WorkerShare Share, Task Removed)> _shares = [];
    private readonly BackupContext _node;
    private bool _isStopping;

    /// <summary>Creates the worker, and deletes any scratch files that a crash has left.</summary>
    public RestoreWorker(BackupContext node)
    {
        _node = node;
        Disk.DeleteFolder(Disk.ScratchFolder);
    }

    private IBackupDisk Disk => _node.Storage.Disk;

    /// <summary>Carries out an order: starts a slice or reports its progress, or ends this node's share of the restore.</summary>
    /// <param name="parts">The backup's parts if this is the contact node; otherwise null.</param>
    public async Task<SliceProgress> FollowAsync(SliceOrder order, IReadOnlyList<BackupPart>? parts)
    {
        (WorkerShare? Share, Task Removed) known;
        using (_lock.Enter())
        {
            known = _shares.GetValueOrDefault(order.Source.Id);
            if (known.Share is null && order.Slice is not null && !_isStopping && (parts is not null || _shares.Count < SharesMax))
            {
                var share = new WorkerShare(cancellationToken => OpenAsync(order.Source, parts, cancellationToken), _node);
                known = _shares[order.Source.Id] = (share, Tasks.RunAsync(() => RemoveAtEndAsync(order.Source, share)));
            }
        }

        if (order.Slice is { } slice)
        {
            return known.Share is null
                ? SliceProgress.Failed("it is stopping, or works for too many restores")
                : await known.Share.FollowAsync(slice, order.Sent);
        }

        if (known.Share is not null)
        {
            known.Share.End();
            await known.Removed;
        }

        return new SliceProgress(long.MinValue, 0, 0, []);
    }

    public async ValueTask DisposeAsync()
    {
        List<(WorkerShare Share, Task Removed)> shares;
        using (_lock.Enter())
        {
            (_isStopping, shares) = (true, [.. _shares.Values]);
        }

        shares.ForEach(static one => one.Share.End());
        await Task.WhenAll(shares.Select(static one => one.Removed));
    }

    public async ValueTask<NodeQuestionReply> AnswerAsync(ReadOnlyMemory<byte> body) =>
        NodeQuestion.Parse(body, SliceJson.Default.SliceOrder) is not { } order
            ? NodeQuestionReply.Line(400, "not an order for a slice of a restore: expected a JSON object with source, slice and sent")
            : !_node.IsServing() ? NodeQuestionReply.Line(503, "not ready: this node is not serving")
            : NodeQuestionReply.Json(await FollowAsync(order, parts: null), SliceJson.Default.SliceProgress);

    private async Task<BackupReader> OpenAsync(RestoreSource source, IReadOnlyList<BackupPart>? known, CancellationToken cancellationToken)
    {
        var parts = known ?? await _node.CatalogOf(source.From).ReadPartsAsync(source.Folder, cancellationToken);
        if (RestoreSource.DigestOf(parts) != source.Parts)
        {
            throw new IOException($"it finds other parts in {source.From}/{source.Folder} than the contact node");
        }

        var request = new RestoreRequest(source.From, [], Incomplete: source.Incomplete);
        var plan = RestorePlan.Of(request, parts);
        return new BackupReader(plan, Disk, new ScratchFiles(Disk, FolderOf(source), () => Disk.FreeBytes), isContact: known is not null);
    }

    private async Task RemoveAtEndAsync(RestoreSource source, WorkerShare share)
    {
        await share.WaitForEndAsync();
        Disk.DeleteFolder(FolderOf(source));
        using (_lock.Enter())
        {
            _shares.Remove(source.Id);
        }
    }

    private string FolderOf(RestoreSource source) => Path.Combine(Disk.ScratchFolder, source.Id.ToString("N"));
}
