using System.Text.Json.Serialization.Metadata;
using Coterie.Host.Admin;
using Coterie.Model.Messages;
using Coterie.Model.Threading;
using Coterie.Node;

namespace Coterie.Host.Backups;

/// <summary>The long jobs that operators have started at this node. Only one runs at a time: two would slow each other down.</summary>
internal sealed class RunList(CoterieNode node) : IAsyncDisposable
{
    private const int RememberedMax = 32;

    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _lock = new();

    // Oldest first.
    private readonly List<(string Id, Func<AdminAnswer> Progress, Task Running)> _runs = [];

    public static AdminAnswer NotServing { get; } = AdminAnswer.Text(503, "not ready: this node is not serving");

    public static AdminAnswer Json<T>(T answer, JsonTypeInfo<T> type) => AdminAnswer.Of(NodeQuestionReply.Json(answer, type));

    /// <summary>Starts a job on the thread pool, and answers with its id.</summary>
    public AdminAnswer Begin(Func<AdminAnswer> progress, Func<CancellationToken, Task> run)
    {
        using (_lock.Enter())
        {
            if (!node.IsServing || _stopping.IsCancellationRequested)
            {
                return NotServing;
            }

            if (_runs.Exists(static one => !one.Running.IsCompleted))
            {
                return AdminAnswer.Text(409, "a backup, verification, restore, import or export runs on this node: try another, or later");
            }

            if (_runs.Count == RememberedMax)
            {
                _runs.RemoveAt(0);
            }

            var id = Guid.NewGuid().ToString("N");
            _runs.Add((id, progress, Task.Run(() => run(_stopping.Token))));
            return Json(new RunBegun(id), BackupJson.Default.RunBegun);
        }
    }

    public AdminAnswer Follow(string id)
    {
        Func<AdminAnswer>? progress;
        using (_lock.Enter())
        {
            progress = _runs.Find(one => one.Id == id).Progress;
        }

        return progress?.Invoke() ?? AdminAnswer.Text(404, "no such run: this node has restarted since, or it was too long ago");
    }

    /// <summary>Cancels the running job, and waits for it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Task[] running;
        using (_lock.Enter())
        {
            running = [.. _runs.Select(static run => run.Running)];
        }

        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }
}
