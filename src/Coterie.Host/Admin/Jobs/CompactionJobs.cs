using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Node;
using Coterie.Storage.Rocks;

namespace Coterie.Host.Admin;

/// <summary>Empties this node's Raft logs and rewrites its store, so that swept and overwritten data leaves the files.</summary>
internal sealed class CompactionJobs(CoterieNode node, RocksEngine engine)
{
    public const string Path = "/compact";

    /// <summary>How long each step waits for other members or for reads.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly JobList<Task<string?>> _runs = new(runningMax: 1, static run => run.IsCompleted);

    public void AddTo(IDictionary<string, AdminJob> jobs) =>
        jobs.Add(Path, new AdminJob { Begin = body => new(Begin(body)), Follow = Follow });

    private AdminAnswer Begin(ReadOnlyMemory<byte> body) =>
        AdminBody.Parse(body, CompactionJson.Default.CompactionRequest) is null
            ? AdminAnswer.Text(400, "not a request for a compaction: expected an empty JSON object")
        : !node.IsServing ? AdminAnswer.NotReady
        : _runs.Begin(() => Task.Run(RunAsync)).Id is { } id ? Follow(id)
        : AdminAnswer.Text(429, "a compaction is under way on this node; try again when it has finished");

    private AdminAnswer Follow(string id)
    {
        if (_runs.Find(id) is not { } run)
        {
            return AdminAnswer.Text(404, "no such compaction: this node has restarted since, or it was too long ago");
        }

        var progress = run.IsCompleted
            ? new CompactionProgress(id, Done: true, run.Exception?.GetBaseException().Message ?? run.Result)
            : new CompactionProgress(id, Done: false, Problem: null);
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(progress, CompactionJson.Default.CompactionProgress));
    }

    private async Task<string?> RunAsync() => await node.TryDropRaftLogsAsync(Patience)
        ? await engine.CompactAsync(Patience)
        : "a Raft log cannot be emptied now: a member is down or behind, ranges are moving, or the disk is full";
}

/// <summary>The body of a POST to <see cref="CompactionJobs.Path"/>.</summary>
internal sealed record CompactionRequest;

/// <summary>The response to that POST, and to a GET of <c>/compact/ID</c>.</summary>
/// <param name="Problem">Why old data may be left; null unless the compaction has failed.</param>
internal sealed record CompactionProgress(string Id, bool Done, string? Problem);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(CompactionRequest))]
[JsonSerializable(typeof(CompactionProgress))]
internal sealed partial class CompactionJson : JsonSerializerContext;
