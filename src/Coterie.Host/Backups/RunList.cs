using System.Text.Json.Serialization.Metadata;
using Coterie.Host.Admin;
using Coterie.Model.Messages;
using Coterie.Node;

namespace Coterie.Host.Backups;

/// <summary>The long jobs that operators have started at this node. Only one runs at a time: two would slow each other down.</summary>
internal sealed class RunList(CoterieNode node) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly JobList<Run> _runs = new(runningMax: 1, static run => run.Running.IsCompleted);

    public static AdminAnswer NotServing { get; } = AdminAnswer.Text(503, "not ready: this node is not serving");

    public static AdminAnswer Json<T>(T answer, JsonTypeInfo<T> type) => AdminAnswer.Of(NodeQuestionReply.Json(answer, type));

    /// <summary>Starts a job on the thread pool, and answers with its id.</summary>
    public AdminAnswer Begin(Func<AdminAnswer> progress, Func<CancellationToken, Task> run)
    {
        if (!node.IsServing || _stopping.IsCancellationRequested)
        {
            return NotServing;
        }

        return _runs.Begin(Start) switch
        {
            { Id: { } id } => Json(new RunBegun(id), BackupJson.Default.RunBegun),
            { IsBusy: true } =>
                AdminAnswer.Text(409, "a backup, verification, restore, import or export runs on this node: try another, or later"),
            _ => NotServing,
        };

        // The second check is under the list's lock, so that DisposeAsync sees every job that starts.
        Run? Start() => _stopping.IsCancellationRequested ? null : new Run(progress, Task.Run(() => run(_stopping.Token)));
    }

    public AdminAnswer Follow(string id) =>
        _runs.Find(id)?.Progress() ?? AdminAnswer.Text(404, "no such run: this node has restarted since, or it was too long ago");

    /// <summary>Cancels the running job, and waits for it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        var running = _runs.ToList().Select(static run => run.Running);
        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    private sealed record Run(Func<AdminAnswer> Progress, Task Running);
}
