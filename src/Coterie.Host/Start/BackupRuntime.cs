using Coterie.Host.Admin;
using Coterie.Host.Admin.Peers;
using Coterie.Host.Backups;
using Coterie.Host.Configuration;
using Coterie.Host.Dynamo.Backups;
using Coterie.Host.Dynamo.Exports;
using Coterie.Host.ObjectStores;
using Coterie.Host.Restores;
using Coterie.Node;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Start;

/// <summary>Wires everything of a node that uses object stores: backups, their schedule, restores, imports and exports.</summary>
internal sealed class BackupRuntime : IAsyncDisposable
{
    private readonly CoterieNode _node;
    private readonly ObjectStoreFactory _stores;
    private readonly RunList _runs;
    private readonly PartJobs _parts;
    private readonly RestoreWorker _worker;
    private readonly BackupRoutes _routes;
    private readonly BackupSchedule? _schedule;

    public BackupRuntime(
        CoterieNode node, RocksEngine engine, PeerAdminProxy peers, HostOptions options, KnownBackups known, ILoggerFactory logging)
    {
        var logger = logging.CreateLogger<BackupRoutes>();
        _node = node;
        _stores = new ObjectStoreFactory(options.S3);
        _runs = new RunList(() => node.IsServing);
        _parts = new PartJobs(node, engine, new LackingRanges(node, options.Datacenter, node.Time), _stores, known, logger);
        Backups = new BackupService(node, peers, _stores, options.Backups);
        _worker = new RestoreWorker(node, options.DataDirectory, _stores, logger);
        Restores = new RestoreRoutes(node, _stores, options.KeyFile, _runs, _worker);
        _routes = new BackupRoutes(Backups, _stores, _runs, node.Time, logger);
        Tables = options.Backups.To is { } address ? new ClusterBackups(node, address, Backups, Restores, logger) : null;
        _schedule = options.Backups.To is null ? null : new BackupSchedule(node, Backups, options.Backups, known, logger);
    }

    public BackupService Backups { get; }

    public RestoreRoutes Restores { get; }

    /// <summary>The backups of DynamoDB's API. Null without <c>Backup:To</c>.</summary>
    public ClusterBackups? Tables { get; }

    public void AddTo(IDictionary<string, AdminJob> jobs)
    {
        _parts.AddTo(jobs);
        _worker.AddTo(jobs);
        _routes.AddTo(jobs);
        Backups.AddTo(jobs);
        Restores.AddTo(jobs);
        Tables?.AddTo(jobs);
        new TransferRoutes(_node, _stores, _runs).AddTo(jobs);
    }

    /// <summary>Called once the node serves.</summary>
    public void Start()
    {
        if (_schedule is not null)
        {
            _node.Supervise(_schedule);
        }
    }

    /// <summary>Aborts any running backup or restore. A restore can be resumed later.</summary>
    public async ValueTask DisposeAsync()
    {
        await (_schedule?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (Tables?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _runs.DisposeAsync();
        await _worker.DisposeAsync();
        await _parts.DisposeAsync();
    }
}
