using System.Text.Json;
using Coterie.Model.Metadata;
using Coterie.Repair;

namespace Coterie.Host.Admin;

/// <summary>Starts repairs requested over HTTP, and remembers the most recent ones so that clients can poll them.</summary>
internal sealed class RepairJobs(Func<RepairService?> service, Func<ClusterMetadata> metadata)
{
    /// <summary>The limit on concurrent repairs. Each repair reads at full speed, so additional repairs would only slow the others down.</summary>
    public const int RunsMax = 2;

    private readonly JobList<RepairRun> _runs = new(RunsMax, static run => run.IsDone);

    public AdminAnswer Begin(ReadOnlyMemory<byte> body)
    {
        RepairRequest? request;
        try
        {
            request = JsonSerializer.Deserialize(body.Span, RepairJson.Default.RepairRequest);
        }
        catch (JsonException)
        {
            return AdminAnswer.Text(400, "not a request for a repair: expected a JSON object with keyspace, table and dry_run, each of them optional");
        }

        if (request is null || (request.Keyspace is null && request.Table is not null))
        {
            return AdminAnswer.Text(400, "not a request for a repair: a table needs a keyspace");
        }

        if (service() is not { } repair)
        {
            return AdminAnswer.NotReady;
        }

        return Unknown(request, metadata()) is { } unknown ? AdminAnswer.Text(404, unknown) : Begin(repair, request);
    }

    public AdminAnswer Follow(string id) => _runs.Find(id) is { } run
        ? new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(Describe(id, run), RepairJson.Default.RepairProgress))
        : AdminAnswer.Text(404, "no such repair: this node has restarted since, or it was too long ago");

    /// <summary>Returns an error message if the named keyspace or table does not exist; otherwise null.</summary>
    internal static string? Unknown(RepairRequest request, ClusterMetadata metadata) =>
        request.Keyspace is null ? null
        : !metadata.Keyspaces.ContainsKey(request.Keyspace) ? $"there is no keyspace {request.Keyspace}"
        : request.Table is not null && metadata.Table(request.Keyspace, request.Table) is null ? $"there is no table {request.Keyspace}.{request.Table}"
        : null;

    internal static RepairProgress Describe(string id, RepairRun run)
    {
        // Read IsDone before the parts, so that a run reported as done includes all its results.
        var done = run.IsDone;
        var parts = run.Parts();
        var peers =
            from part in parts
            group part by (part.Keyspace, part.Table, part.Peer) into pair
            select new RepairPeer(
                pair.Key.Keyspace,
                pair.Key.Table,
                pair.Key.Peer.ToString(),
                pair.Sum(static part => part.Figures.RangesCompared),
                pair.Sum(static part => part.Figures.RowsRead),
                pair.Sum(static part => part.Figures.RowsDifferent),
                pair.Sum(static part => part.Figures.RowsSent),
                pair.Sum(static part => part.Figures.BytesSent),
                pair.Sum(static part => part.Elapsed.TotalSeconds),
                pair.Select(static part => part.Failure).FirstOrDefault(static failure => failure is not null));
        return new RepairProgress(id, run.Keyspace, run.Table, run.DryRun, done, run.PartsTotal, parts.Count(static part => part.IsDone), [.. peers]);
    }

    private AdminAnswer Begin(RepairService repair, RepairRequest request)
    {
        var run = new RepairRun(request.Keyspace, request.Table, request.DryRun);
        return _runs.Begin(() => repair.Begin(run) ? run : null) switch
        {
            { Id: { } id } => new(202, AdminAnswer.Json, JsonSerializer.Serialize(new RepairBegun(id), RepairJson.Default.RepairBegun)),
            { IsBusy: true } => AdminAnswer.Text(429, $"{RunsMax} repairs are under way on this node; try again when one has finished"),
            _ => AdminAnswer.Text(503, "this node is stopping"),
        };
    }
}
