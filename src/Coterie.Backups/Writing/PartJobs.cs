using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Stores;
using Coterie.Host.Backups;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Storage.Rocks;

namespace Coterie.Backups.Writing;

/// <summary>
/// A node's steps in a backup, in the order in which the coordinator requests them: check the store, pause the sweeps, write the part,
/// write the manifest, and purge.
/// </summary>
/// <remarks>Invariant: one step runs at a time. <see cref="BackupPurge"/> relies on that, and a hung store blocks only that step.</remarks>
internal sealed class PartJobs(BackupContext node) : IAsyncDisposable
{
    public const string CheckPath = "/backup-check";
    public const string HoldPath = "/backup-hold";
    public const string PartPath = "/backup-part";
    public const string CommitPath = "/backup-commit";
    public const string KeepPath = "/backup-keep";

    public static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(35);

    /// <summary>How long sweeps stay paused. The store must be checkpointed within this time.</summary>
    private static readonly TimeSpan HoldTimeout = TimeSpan.FromMinutes(1);

    private static readonly NodeQuestionReply Busy =
        NodeQuestionReply.Line(409, "this node is still writing its part of another backup, or waits for its store");
    private static readonly NodeQuestionReply Done = NodeQuestionReply.Json(new RunBegun(""), BackupJson.Default.RunBegun);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _lock = new();
    private Task _running = Task.CompletedTask;
    private (PartWriter Writer, Task Writing)? _part;

    // The last store that was used, with what was read from it. Only the running step uses this field.
    private (string Address, BackupCatalog Catalog, BackupPurge Purge)? _store;

    public async ValueTask<NodeQuestionReply> AnswerAsync(NodeQuestion question) => question.Path switch
    {
        CheckPath => await AnswerAsync(question.Body, CheckInTimeAsync),
        HoldPath => await AnswerAsync(question.Body, step => RunAsync(step, HoldAsync)),
        PartPath => await AnswerAsync(question.Body, step => Task.FromResult(Begin(step))),
        CommitPath => await AnswerAsync(question.Body, step => RunAsync(step, CommitAsync)),
        KeepPath => await AnswerAsync(question.Body, PurgeAfterPartAsync),
        _ => Follow(question.Path[(question.Path.LastIndexOf('/') + 1)..]),
    };

    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        Task running;
        using (_lock.Enter())
        {
            running = _running;
        }

        await Tasks.EndOf(running);
        _stopping.Dispose();
    }

    private async ValueTask<NodeQuestionReply> AnswerAsync(ReadOnlyMemory<byte> body, Func<BackupStep, Task<NodeQuestionReply>> answer)
    {
        if (NodeQuestion.Parse(body, PartJson.Default.BackupStep) is not { Keep: null or >= 1 } step || !SnapshotName.IsValid(step.Name))
        {
            return NodeQuestionReply.Line(
                400, $"not a request for a backup: expected a JSON object with an address (to) and a name; {SnapshotName.Rule}");
        }

        try
        {
            return node.IsServing() ? await answer(step) : NodeQuestionReply.Line(503, "not ready: this node is not serving yet");
        }
        catch (Exception exception) when (exception is IOException or BackupException or OperationCanceledException)
        {
            node.Known.Failed(step.To, exception.Message);
            return NodeQuestionReply.Line(409, exception.Message);
        }
    }

    private Task<NodeQuestionReply> RunAsync(BackupStep step, Func<BackupStep, BackupCatalog, Task<NodeQuestionReply>> run)
    {
        using (_lock.Enter())
        {
            if (!_running.IsCompleted || _stopping.IsCancellationRequested)
            {
                return Task.FromResult(Busy);
            }

            var running = Tasks.RunAsync(() => run(step, Open(step).Catalog));
            _running = running;
            return running;
        }
    }

    private (string Address, BackupCatalog Catalog, BackupPurge Purge) Open(BackupStep step)
    {
        if (_store is not { } store || store.Address != step.To)
        {
            var catalog = node.CatalogOf(step.To);
            _store = store = (step.To, catalog, new BackupPurge(catalog, node.Pins));
        }

        return store;
    }

    /// <summary>
    /// Checks the object store with a timeout that is shorter than the coordinator's, so that the error names the store and not this node.
    /// </summary>
    private async Task<NodeQuestionReply> CheckInTimeAsync(BackupStep step)
    {
        try
        {
            return await RunAsync(step, CheckAsync).WaitAsync(CheckTimeout, node.Time);
        }
        catch (TimeoutException)
        {
            throw new IOException($"{step.To} did not answer in time");
        }
    }

    private async Task<NodeQuestionReply> CheckAsync(BackupStep step, BackupCatalog catalog)
    {
        // Claim the store for this cluster, except for a manual backup to a directory, which several clusters may share.
        await catalog.CheckOwnerAsync(
            node.ClusterId, claims: step.Kind != BackupKind.Manual || catalog.Store is not ILocalStore, _stopping.Token);
        var backups = await node.Known.ListAsync(catalog, node.ClusterId, node.Self.ToString(), _stopping.Token);
        if (step.Datacenter is not null
            && backups.FirstOrDefault(backup => (backup.Datacenter ?? step.Datacenter) != step.Datacenter) is { } other)
        {
            // Refuse a store that another data centre uses, because retention would count the backups of both together.
            throw new BackupException($"{step.To} has backups of data centre {other.Datacenter}: give each its own Backup:To");
        }

        var answer =
            new BackupChecked(backups is [var newest, ..] ? newest.Sequence : 0, backups.Any(backup => backup.Folder == step.Name));
        return NodeQuestionReply.Json(answer, PartJson.Default.BackupChecked);
    }

    private async Task<NodeQuestionReply> HoldAsync(BackupStep step, BackupCatalog catalog)
    {
        // Check here that the name is free, because below format level 10 there is no check step before this one.
        if (step.Kind is null && await catalog.FindAsync(step.Name, _stopping.Token) is not null)
        {
            throw new BackupException(catalog.Taken(step.Name));
        }

        node.Replica.HoldSweeps(HoldTimeout);
        return Done;
    }

    private NodeQuestionReply Begin(BackupStep step)
    {
        node.Known.Writing(step.Name);
        using (_lock.Enter())
        {
            if (!_running.IsCompleted || _stopping.IsCancellationRequested)
            {
                return Busy;
            }

            var upload = new PartUpload(Open(step).Catalog, node.Storage.Disk, step.Name, node.Self.ToString());
            var writer = new PartWriter(node, upload, isOfDatacenter: step.Datacenter is not null);
            _running = Tasks.RunAsync(async () =>
            {
                await writer.RunAsync(_stopping.Token);
                if (writer.Progress.Problem is { } problem)
                {
                    node.Known.Failed(step.To, problem);
                }
            });
            _part = (writer, _running);
            return NodeQuestionReply.Json(new RunBegun(writer.Id), BackupJson.Default.RunBegun);
        }
    }

    public NodeQuestionReply Follow(string id)
    {
        using (_lock.Enter())
        {
            if (_part is not var (writer, writing) || writer.Id != id)
            {
                return NodeQuestionReply.Line(404, "no such part: this node has restarted since");
            }

            // The part is reported as done only once the next step can run.
            return NodeQuestionReply.Json(writing.IsCompleted ? writer.Progress : writer.Upload.Progress, BackupJson.Default.PartProgress);
        }
    }

    /// <summary>Confirms that the parts are still there. Then writes the manifest, if the request has one.</summary>
    /// <returns>The checksum of this node's part, as the answer's id.</returns>
    private async Task<NodeQuestionReply> CommitAsync(BackupStep step, BackupCatalog catalog)
    {
        // In a directory, check only this node's part, because the other parts may be on their own nodes' machines.
        var own = await ChecksumOfAsync(node.Self.ToString());
        foreach (var part in catalog.Store is ILocalStore ? [] : step.Manifest?.Parts ?? [])
        {
            await using var description =
                await catalog.Store.OpenAsync(BackupLayout.Description(BackupLayout.Part(step.Name, part)), _stopping.Token)
                ?? throw Deleted(part);
        }

        if (step.Manifest is { } manifest)
        {
            await catalog.CommitAsync(manifest with { Name = step.Name }, _stopping.Token);
            node.Known.Committed(step.To, manifest);
        }

        return NodeQuestionReply.Json(new RunBegun(own), BackupJson.Default.RunBegun);

        async Task<string> ChecksumOfAsync(string part) =>
            (await catalog.TryReadDescriptionAsync(BackupLayout.Part(step.Name, part), _stopping.Token))?.Checksum ?? throw Deleted(part);

        static BackupException Deleted(string part) => new($"the part of node {part} was deleted, or the nodes do not use the same store");
    }

    /// <summary>
    /// Runs the purge step. If this node is still writing its part, the purge is queued to run afterwards; otherwise a node that is always
    /// late would never purge.
    /// </summary>
    private Task<NodeQuestionReply> PurgeAfterPartAsync(BackupStep step)
    {
        using (_lock.Enter())
        {
            if (_part is ({ } writer, { IsCompleted: false } writing) && writing == _running && writer.Upload.Backup == step.Name)
            {
                _running = Tasks.RunAsync(async () =>
                {
                    await writing;
                    await PurgeAsync(step, Open(step).Catalog);
                });
                return Task.FromResult(Busy);
            }
        }

        return RunAsync(step, PurgeAsync);
    }

    private async Task<NodeQuestionReply> PurgeAsync(BackupStep step, BackupCatalog catalog)
    {
        var awaited = RestoreMark.TablesOf(node.Metadata).Select(static table => RestoreMark.Of(table)?.Backup).OfType<string>();
        var retention = step.Keep is { } keep
            ? new Retention(node.ClusterId, step.Kind ?? BackupKind.Manual, keep, step.KeepDaily) { Awaited = [.. awaited] }
            : null;
        var files = _part?.Writer.Upload is { } upload && upload.Catalog == catalog && upload.Backup == step.Name ? upload.Files : null;
        var members = node.Metadata.Nodes.Keys.Select(static member => member.ToString());
        await Open(step).Purge.RunAsync(step.Name, retention, node.Self.ToString(), files, members, _stopping.Token);
        return Done;
    }
}
