using Coterie.Host.Admin;
using Coterie.Model.Threading;
using Coterie.Node;
using Coterie.Storage.Rocks;

namespace Coterie.Host.Backups;

/// <summary>A node's steps in a backup, run at the coordinator's request. First all nodes pause their sweeps. Then each node writes its part, a copy of its
/// store. Once all parts are written, older backups are deleted.</summary>
internal sealed class PartJobs(CoterieNode node, RocksEngine engine, string datacenter, TimeProvider time, CancellationToken stopping)
{
    public const string HoldPath = "/backup-hold";
    public const string PartPath = "/backup-part";
    public const string KeepPath = "/backup-keep";

    /// <summary>How long sweeps stay paused. The store must be checkpointed within this time.</summary>
    private static readonly TimeSpan HoldTimeout = TimeSpan.FromMinutes(1);

    private readonly TrackedLock _lock = new();
    private PartWriter? _last;
    private string _lastId = "";
    private Task _running = Task.CompletedTask;

    /// <summary>Completes when this node is not writing its part of any backup.</summary>
    public Task Running
    {
        get
        {
            using (_lock.Enter())
            {
                return _running;
            }
        }
    }

    public void AddTo(IDictionary<string, AdminJob> jobs)
    {
        jobs.Add(HoldPath, new AdminJob { Begin = body => new(Answer(body, Hold)) });
        jobs.Add(PartPath, new AdminJob { Begin = body => new(Answer(body, Begin)), Follow = Follow });
        jobs.Add(KeepPath, new AdminJob { Begin = body => new(Answer(body, Keep)) });
    }

    private static AdminAnswer Answer(ReadOnlyMemory<byte> body, Func<BackupRequest, AdminAnswer> answer)
    {
        if (AdminBody.Parse(body, BackupJson.Default.BackupRequest) is not { } request || !SnapshotName.IsValid(request.Name))
        {
            return AdminAnswer.Text(400, $"not a request for a backup: expected a JSON object with a directory (to) and a name; {SnapshotName.Rule}");
        }

        try
        {
            return answer(request);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return AdminAnswer.Text(409, exception.Message);
        }
    }

    private BackupDirectory DirectoryOf(BackupRequest request) => new(request.To, node.Id.ToString());

    private AdminAnswer Hold(BackupRequest request)
    {
        if (node.Sweeps is not { } sweeps || !node.IsServing)
        {
            return AdminAnswer.Text(503, "not ready: this node is not serving yet");
        }

        if (DirectoryOf(request).Problem(request.Name) is { } problem)
        {
            return AdminAnswer.Text(409, problem);
        }

        if (!Running.IsCompleted)
        {
            return AdminAnswer.Text(409, "this node is still writing its part of another backup");
        }

        sweeps.Hold(HoldTimeout);
        return BackupRoutes.Json(new RunBegun(""), BackupJson.Default.RunBegun);
    }

    private AdminAnswer Begin(BackupRequest request)
    {
        using (_lock.Enter())
        {
            if (!_running.IsCompleted)
            {
                return AdminAnswer.Text(409, "this node is still writing its part of another backup");
            }

            _last = new PartWriter(node, engine, datacenter, time, DirectoryOf(request), request.Name);
            _lastId = Guid.NewGuid().ToString("N");
            _running = _last.RunAsync(stopping);
            return BackupRoutes.Json(new RunBegun(_lastId), BackupJson.Default.RunBegun);
        }
    }

    private AdminAnswer Follow(string id)
    {
        using (_lock.Enter())
        {
            return _last is { } part && id == _lastId
                ? BackupRoutes.Json(part.Progress, BackupJson.Default.PartProgress)
                : AdminAnswer.Text(404, "no such part: this node has restarted since");
        }
    }

    private AdminAnswer Keep(BackupRequest request)
    {
        if (request.Keep is not >= 1)
        {
            return AdminAnswer.Text(400, "at least one backup must be kept");
        }

        DirectoryOf(request).Keep(request.Keep.Value);
        return BackupRoutes.Json(new RunBegun(""), BackupJson.Default.RunBegun);
    }
}
