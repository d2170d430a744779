using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Peers;
using Coterie.Host.Restores;
using Coterie.Model.Threading;
using Coterie.Node;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Backups;

/// <summary>Coordinates the backups and restores requested at this node, and writes its part of other nodes' backups.</summary>
internal sealed class BackupRoutes : IAsyncDisposable
{
    private const int RememberedMax = 32;

    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _lock = new();

    // The most recent backups and restores, oldest first.
    private readonly List<(string Id, Func<AdminAnswer> Progress, Task Running)> _runs = [];
    private readonly PartJobs _parts;
    private readonly CoterieNode _node;
    private readonly PeerAdminProxy _peers;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    public BackupRoutes(CoterieNode node, RocksEngine engine, PeerAdminProxy peers, string datacenter, TimeProvider time, ILogger<BackupRoutes> logger)
    {
        _node = node;
        _peers = peers;
        _time = time;
        _logger = logger;
        _parts = new PartJobs(node, engine, datacenter, time, _stopping.Token);
    }

    public void AddTo(IDictionary<string, AdminJob> jobs)
    {
        jobs.Add("/backup", new AdminJob { Begin = body => new(BackUp(body)), Follow = Follow });
        jobs.Add("/restore", new AdminJob { Begin = body => new(Restore(body)), Follow = Follow });
        _parts.AddTo(jobs);
    }

    /// <summary>Aborts any running backup or restore. This node's unfinished part of a backup is deleted; a restore can be resumed later.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Task[] running;
        using (_lock.Enter())
        {
            running = [.. _runs.Select(static run => run.Running), _parts.Running];
        }

        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    internal static AdminAnswer Json<T>(T answer, JsonTypeInfo<T> type) => new(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, type));

    private AdminAnswer BackUp(ReadOnlyMemory<byte> body)
    {
        if (AdminBody.Parse(body, BackupJson.Default.BackupRequest) is not { Keep: null or >= 1 } request || !SnapshotName.IsValid(request.Name))
        {
            return AdminAnswer.Text(400, $"not a request for a backup: expected a JSON object with a directory (to), a name, and how many to keep; {SnapshotName.Rule}");
        }

        var run = new BackupRun(request, () => _node.Metadata, (node, path, part, maxWait) => _peers.AskAsync(node, path, part, maxWait, _stopping.Token), _time);
        return Begin(() => Json(run.Progress, BackupJson.Default.BackupProgress), run.RunAsync);
    }

    private AdminAnswer Restore(ReadOnlyMemory<byte> body)
    {
        if (AdminBody.Parse(body, BackupJson.Default.RestoreRequest) is not { } request || (request.As is not null && request.Replace))
        {
            return AdminAnswer.Text(400, "not a request to restore: expected a JSON object with a directory (from) and tables");
        }

        var run = new RestoreRun(request, _node, _time, _logger);
        return Begin(() => Json(run.Progress, BackupJson.Default.RestoreProgress), run.RunAsync);
    }

    /// <summary>Starts a backup or restore. Only one runs at a time, because two would only slow each other down.</summary>
    private AdminAnswer Begin(Func<AdminAnswer> progress, Func<CancellationToken, Task> run)
    {
        using (_lock.Enter())
        {
            if (!_node.IsServing || _stopping.IsCancellationRequested)
            {
                return AdminAnswer.Text(503, "not ready: this node is not serving");
            }

            if (_runs.Exists(static one => !one.Running.IsCompleted))
            {
                return AdminAnswer.Text(409, "a backup or a restore is under way on this node: try again when it has finished");
            }

            if (_runs.Count == RememberedMax)
            {
                _runs.RemoveAt(0);
            }

            var id = Guid.NewGuid().ToString("N");
            _runs.Add((id, progress, run(_stopping.Token)));
            return Json(new RunBegun(id), BackupJson.Default.RunBegun);
        }
    }

    private AdminAnswer Follow(string id)
    {
        using (_lock.Enter())
        {
            return _runs.Find(one => one.Id == id).Progress?.Invoke() ?? AdminAnswer.Text(404, "no such run: this node has restarted since, or it was too long ago");
        }
    }
}
