using Coterie.Host.Admin;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Model.Threading;
using Coterie.Node;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Restores;

/// <summary>Takes the orders of all restores that this node works for, and owns their scratch folder.</summary>
internal sealed class RestoreWorker : IAsyncDisposable
{
    public const string SlicePath = "/restore-slice";
    public const string FolderName = "restoring";

    /// <summary>Limits the restores of other contact nodes, each of which takes memory and disk space.</summary>
    private const int SharesMax = 4;

    private readonly TrackedLock _lock = new();
    private readonly Dictionary<Guid, (WorkerShare Share, Task Removed)> _shares = [];
    private readonly CoterieNode _node;
    private readonly string _dataDirectory;
    private readonly ObjectStoreFactory _stores;
    private readonly ILogger _logger;
    private bool _isStopping;

    /// <summary>Also removes the files that a crash has left.</summary>
    public RestoreWorker(CoterieNode node, string dataDirectory, ObjectStoreFactory stores, ILogger logger)
    {
        (_node, _dataDirectory, _stores, _logger) = (node, Path.GetFullPath(dataDirectory), stores, logger);
        Delete(Path.Combine(_dataDirectory, FolderName));
    }

    public void AddTo(IDictionary<string, AdminJob> jobs) => jobs.Add(SlicePath, new AdminJob { Begin = AnswerAsync });

    /// <param name="parts">The backup's parts if this is the contact node; otherwise null.</param>
    public async Task<SliceProgress> FollowAsync(SliceOrder order, IReadOnlyList<BackupPart>? parts)
    {
        (WorkerShare? Share, Task Removed) known;
        using (_lock.Enter())
        {
            known = _shares.GetValueOrDefault(order.Source.Id);
            if (known.Share is null && order.Slice is not null && !_isStopping && (parts is not null || _shares.Count < SharesMax))
            {
                var share = new WorkerShare(cancellationToken => OpenAsync(order.Source, parts, cancellationToken), _node, _node.Time);
                known = _shares[order.Source.Id] = (share, Task.Run(() => RemoveAtEndAsync(order.Source, share)));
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

    private static void Delete(string folder)
    {
        try
        {
            if (Directory.Exists(folder))
            {
                Directory.Delete(folder, recursive: true);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The next start of the node tries again.
        }
    }

    private async ValueTask<AdminAnswer> AnswerAsync(ReadOnlyMemory<byte> body) =>
        AdminBody.Parse(body, SliceJson.Default.SliceOrder) is not { } order
            ? AdminAnswer.Text(400, "not an order for a slice of a restore: expected a JSON object with source, slice and sent")
            : !_node.IsServing ? AdminAnswer.Text(503, "not ready: this node is not serving")
            : RunList.Json(await FollowAsync(order, parts: null), SliceJson.Default.SliceProgress);

    private async Task<BackupReader> OpenAsync(RestoreSource source, IReadOnlyList<BackupPart>? known, CancellationToken cancellationToken)
    {
        var parts = known ?? await new BackupCatalog(_stores.Open(source.From)).ReadPartsAsync(source.Folder, cancellationToken);
        if (RestoreSource.DigestOf(parts) != source.Parts)
        {
            throw new IOException($"it finds other parts in {source.From}/{source.Folder} than the contact node");
        }

        var request = new RestoreRequest(source.From, [], Incomplete: source.Incomplete);
        var plan = new RestorePlan(request, parts, parts.MaxBy(static part => part.Metadata.Epoch)!.Metadata);
        var drive = new DriveInfo(_dataDirectory);
        return new BackupReader(plan, new ScratchFiles(FolderOf(source), () => drive.AvailableFreeSpace), known is not null, _logger);
    }

    private async Task RemoveAtEndAsync(RestoreSource source, WorkerShare share)
    {
        await share.WaitForEndAsync();
        Delete(FolderOf(source));
        using (_lock.Enter())
        {
            _shares.Remove(source.Id);
        }
    }

    private string FolderOf(RestoreSource source) => Path.Combine(_dataDirectory, FolderName, source.Id.ToString("N"));
}
