using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Restores;
using Coterie.Backups.Writing;
using Coterie.Dynamo;
using Coterie.Dynamo.Backups;
using Coterie.Dynamo.Tables;
using Coterie.Host.Backups;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;

namespace Coterie.Backups.Dynamo;

/// <summary>Serves the backup operations of DynamoDB's API from the cluster's backups at <c>Backup:To</c>.</summary>
internal sealed partial class ClusterBackups(
    BackupContext node, string address, BackupService service, Func<RestoreRequest, RestoreRun> newRestore)
    : IClusterBackups, IAsyncDisposable
{
    private const int FillsMax = 5;

    /// <summary>
    /// The pause before a restore is retried after a failure of the object store. Other transient failures need no pause, because the
    /// restore has already waited before it fails with them.
    /// </summary>
    private static readonly TimeSpan StorePause = TimeSpan.FromSeconds(30);

    /// <summary>How long a stopping node waits for the deletion of an unfinished backup. A later purge removes what is left.</summary>
    private static readonly TimeSpan DeleteWait = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long CreateBackup waits for the backup before it answers. It is well below the timeouts of SDKs, because their retry would take
    /// a second backup.
    /// </summary>
    private static readonly TimeSpan CreateWait = TimeSpan.FromSeconds(5);

    private readonly ScheduledSubjects _subjects = new();
    private readonly ILogger _logger = node.Logger;
    private volatile bool _isStopping;

    public PendingBackups Pending { get; } = new(node);

    private BackupCatalog Catalog => field ??= node.CatalogOf(address);

    public Task<ClusterBackup> CreateAsync(ClusterBackup backup, CancellationToken cancellationToken) => ServeAsync(async () =>
    {
        var labels = BackupLabels.Of(backup.Subject!, backup.CreatedAt);
        var run = service.NewRun(new BackupRequest(address, backup.Id), BackupKind.Table, labels);
        try
        {
            await Pending.Start(backup, stopping => TakeAsync(backup, run, stopping)).WaitAsync(CreateWait, node.Time, cancellationToken);
            return backup with { IsAvailable = true };
        }
        catch (TimeoutException)
        {
            return backup;
        }
    });

    public Task<IReadOnlyList<ClusterBackup>> ListAsync(CancellationToken cancellationToken) =>
        ServeAsync<IReadOnlyList<ClusterBackup>>(async () =>
        {
            // Ask for the running backups before listing the stored ones, so that a backup that ends in between is not missed.
            var (pending, _) = await Pending.AskAllAsync(cancellationToken);
            var stored = (await Catalog.ListAsync(cancellationToken)).Select(Shown).OfType<ClusterBackup>().ToList();
            _subjects.KeepOnly(stored);
            var running = from one in pending where one.Failure is null select one.Backup;
            return [.. running.UnionBy(stored, static backup => backup.Id)];
        });

    public Task<ClusterBackup?> FindAsync(string id, CancellationToken cancellationToken) => ServeAsync(async () =>
    {
        if (!SnapshotName.IsValid(id))
        {
            return null;
        }

        var (pending, areAll) = await Pending.AskAllAsync(cancellationToken);
        return (pending.Find(one => one.Backup.Id == id), Shown(await Catalog.FindAsync(id, cancellationToken))) switch
        {
            ({ Failure: null } running, _) => running.Backup,
            (_, { } stored) => stored,
            ({ Failure: { } failure }, _) => throw BackupErrors.NotFound(failure),
            _ => areAll ? null : throw DynamoException.Internal("A node that may be creating this backup does not answer"),
        };
    });

    public Task<ClusterMetadata?> ReadMetadataAsync(string id, CancellationToken cancellationToken) => ServeAsync(async () =>
    {
        try
        {
            return (await Catalog.ReadPartsAsync(id, cancellationToken)).MaxBy(static part => part.Metadata.Epoch)?.Metadata;
        }
        catch (BackupException unreadable)
        {
            LogUnreadable(id, unreadable.Message);
            return null;
        }
    });

    public Task<IReadOnlyList<BackupSubject>> ListSubjectsAsync(ClusterBackup backup, CancellationToken cancellationToken) =>
        ServeAsync(() => _subjects.OfAsync(backup, Catalog, cancellationToken));

    public Task<bool> TryDeleteAsync(string id, CancellationToken cancellationToken) =>
        ServeAsync(() => node.Pins.TryDeleteAsync(Catalog, id, cancellationToken));

    public Task<RestoreTarget> PlanRestoreAsync(
        TableBackup backup, string name, CancellationToken cancellationToken) => ServeAsync(async () =>
    {
        var (keyspace, target) = (backup.Table.Keyspace.Name, ItemSchema.CqlName(name));
        var parts = await Catalog.ReadPartsAsync(backup.Backup.Id, cancellationToken);
        var cluster = node.Metadata;
        if (cluster.Table(keyspace, target) is not null)
        {
            throw BackupErrors.TableExists(name);
        }

        var plan = new RestorePlan(RequestOf(backup.Arn, keyspace, target), parts, backup.Metadata);
        var steps = new RestoreSteps(plan, cluster, node.Ids.NextGuid());
        steps.Check();
        return new RestoreTarget(steps.Left[0].Id, steps.Left[0].Mark);
    });

    public async Task<bool> TryFillAsync(DynamoTable table, CancellationToken cancellationToken)
    {
        var (keyspace, name, id) = (table.Schema.Keyspace, table.Schema.Name, table.Schema.Id);
        for (var fills = 1; await LacksRowsAsync(); fills++)
        {
            var run = newRestore(RequestOf(table.Restore!.From, keyspace, name));
            run.PreparedTable = id;
            await run.RunAsync(cancellationToken);
            if (run.Progress.Failure is not { } failure || !await LacksRowsAsync())
            {
                break;
            }

            if (fills == FillsMax)
            {
                LogRestoreFailed(table.Name, failure);
                return false;
            }

            LogRestoreResumes(table.Name, failure);
            await Task.Delay(run.HasStoreFailed ? StorePause : TimeSpan.Zero, node.Time, cancellationToken);
        }

        return true;

        // Whether the table still has to be filled. Throws while this node is starting, stopping or cut off; the restore then continues
        // later.
        async Task<bool> LacksRowsAsync()
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_isStopping || !node.IsServing())
            {
                throw DynamoException.Unavailable("This node is not serving");
            }

            await node.ConfirmMetadataAsync($"{name} lacks rows");
            return node.Metadata.Table(keyspace, name) is { } now && now.Id == id
                ? RestoreMark.Of(now) is not null
                : throw DynamoException.NotFound(table.Name);
        }
    }

    public ValueTask DisposeAsync()
    {
        _isStopping = true;
        return Pending.DisposeAsync();
    }

    /// <summary>
    /// Runs an operation off the request's event loop, and converts its failures to errors of DynamoDB's API. A failure of the object store
    /// becomes an internal error, which SDKs retry.
    /// </summary>
    private static async Task<T> ServeAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await Tasks.RunAsync(work);
        }
        catch (BackupException refusal)
        {
            throw DynamoException.Validation(refusal.Message);
        }
        catch (IOException failure)
        {
            throw DynamoException.Internal($"The store of backups failed: {failure.Message}");
        }
    }

    private ClusterBackup? Shown(BackupManifest? manifest) => manifest?.Cluster == node.ClusterId ? BackupLabels.Read(manifest) : null;

    private RestoreRequest RequestOf(BackupArn from, string keyspace, string target) =>
        new($"{address.TrimEnd('/')}/{from.Id}", [$"{keyspace}.{ItemSchema.CqlName(from.Table)}"], target);

    /// <summary>
    /// Takes a backup, and deletes it if it fails. Clients cannot see a failed backup, and retention does not apply to backups of tables.
    /// </summary>
    private async Task TakeAsync(ClusterBackup backup, BackupRun run, CancellationToken cancellationToken)
    {
        await run.RunAsync(cancellationToken);
        if (await ProblemOfAsync(backup, run, cancellationToken) is { } problem)
        {
            LogBackupFailed(backup.Id, problem);
            using var limit = new CancellationTokenSource(DeleteWait, node.Time);
            var token = cancellationToken.IsCancellationRequested ? limit.Token : cancellationToken;
            await Tasks.EndOf(TryDeleteAsync(backup.Id, token).WaitAsync(token));
            throw DynamoException.Internal($"The backup {backup.Id} failed: {problem}");
        }
    }

    private async Task<string?> ProblemOfAsync(ClusterBackup backup, BackupRun run, CancellationToken cancellationToken)
    {
        if (run.Manifest is not { Complete: true })
        {
            return run.Progress.Nodes.FirstOrDefault(static part => part.Problem is not null) is { } failed
                ? $"{failed.Node}: {failed.Problem}"
                : "too few replicas had all their data";
        }

        return await ReadMetadataAsync(backup.Id, cancellationToken) is { } metadata && !TableBackup.AllOf(backup, metadata).Any()
            ? "its table was deleted before it was copied"
            : null;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The backup {Backup} of CreateBackup failed: {Reason}")]
    private partial void LogBackupFailed(string backup, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "DynamoDB's API cannot show the backup {Backup}: {Reason}")]
    private partial void LogUnreadable(string backup, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "RestoreTableFromBackup resumes the table {Table} after a failure: {Reason}")]
    private partial void LogRestoreResumes(string table, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "RestoreTableFromBackup failed, so the table {Table} is deleted: {Reason}")]
    private partial void LogRestoreFailed(string table, string reason);
}
