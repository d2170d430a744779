using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Backups.Context;
using Coterie.Dynamo;
using Coterie.Dynamo.Backups;
using Coterie.Model.Messages;
using Coterie.Model.Threading;

namespace Coterie.Backups.Dynamo;

/// <summary>
/// Tracks the backups of CreateBackup that are running or have failed. Each is known only to its coordinator, which the other nodes query.
/// So no backup stays <c>CREATING</c> after its coordinator has died.
/// </summary>
internal sealed class PendingBackups(IBackupCluster cluster) : IAsyncDisposable
{
    public const string Path = "/backup-pending";

    private const int RunningMax = 16;
    private const int RememberedMax = 64;

    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _lock = new();
    private readonly List<(ClusterBackup Backup, Task Run)> _runs = [];

    /// <param name="run">Takes the backup, or throws the reason why it could not.</param>
    public Task Start(ClusterBackup backup, Func<CancellationToken, Task> run)
    {
        using (_lock.Enter())
        {
            var stopping = _stopping.Token;
            stopping.ThrowIfCancellationRequested();
            if (_runs.Count(static one => !one.Run.IsCompleted) == RunningMax)
            {
                throw DynamoException.LimitExceeded($"This node is creating {RunningMax} backups already, the most allowed");
            }

            if (_runs.Count == RememberedMax)
            {
                _runs.RemoveAt(_runs.FindIndex(static one => one.Run.IsCompleted));
            }

            _runs.Add((backup, Tasks.RunAsync(() => run(stopping))));
            return _runs[^1].Run;
        }
    }

    /// <summary>Answers another node's request at <see cref="Path"/>.</summary>
    public NodeQuestionReply Answer() => NodeQuestionReply.Json(Own(), PendingJson.Default.PendingBackupArray);

    /// <returns>The pending backups of all live nodes, and whether each of those answered.</returns>
    public async Task<(List<PendingBackup> Backups, bool AreAll)> AskAllAsync(CancellationToken cancellationToken)
    {
        var others = cluster.Metadata.Nodes.Keys.Where(member => member != cluster.Self && cluster.IsAlive(member));
        var answers = await Task.WhenAll(
            others.Select(member => cluster.AskAsync(member, Path, [], AskTimeout, cancellationToken).AsTask()));
        var reported = answers.Where(static answer => answer.Status == 200)
            .SelectMany(static answer => JsonSerializer.Deserialize(answer.Text, PendingJson.Default.PendingBackupArray)!);

        // A node without Backup:To refuses the path, and has no such backups.
        return ([.. Own(), .. reported], answers.All(static answer => answer.Status < 500));
    }

    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        Task[] runs;
        using (_lock.Enter())
        {
            runs = [.. _runs.Select(static one => one.Run)];
        }

        await Tasks.EndOf(Task.WhenAll(runs));
        _stopping.Dispose();
    }

    private PendingBackup[] Own()
    {
        using (_lock.Enter())
        {
            return [.. from one in _runs
                       where one.Run.Status is not (TaskStatus.RanToCompletion or TaskStatus.Canceled)
                       select new PendingBackup(one.Backup, one.Run.Exception?.InnerException?.Message)];
        }
    }
}

/// <param name="Failure">Null while the backup runs.</param>
internal sealed record PendingBackup(ClusterBackup Backup, string? Failure);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(PendingBackup[]))]
internal sealed partial class PendingJson : JsonSerializerContext;
