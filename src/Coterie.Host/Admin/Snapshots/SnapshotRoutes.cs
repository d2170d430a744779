using System.Text.Json;
using Coterie.Storage;
using Coterie.Storage.Rocks;

namespace Coterie.Host.Admin.Snapshots;

/// <summary>Lists, takes and clears snapshots. These operations need only the store, so they also work on a node that is not serving.</summary>
internal sealed class SnapshotRoutes(RocksEngine engine)
{
    public void AddTo(IDictionary<string, AdminRoute> routes, IDictionary<string, AdminJob> jobs)
    {
        routes.Add("/api/snapshots", async (_, _) => Describe(await engine.ListSnapshotsAsync()));
        jobs.Add("/snapshot", new AdminJob { Begin = body => AnswerAsync(body, TakeAsync) });
        jobs.Add("/snapshot/clear", new AdminJob { Begin = body => AnswerAsync(body, ClearAsync) });
    }

    private static async ValueTask<AdminAnswer> AnswerAsync(ReadOnlyMemory<byte> body, Func<string, Task<AdminAnswer>> answer)
    {
        var request = AdminBody.Parse(body, SnapshotJson.Default.SnapshotRequest);

        if (request is null)
        {
            return AdminAnswer.Text(400, "not a request about a snapshot: expected a JSON object with a name");
        }

        try
        {
            return await answer(request.Name);
        }
        catch (StorageFullException full)
        {
            return AdminAnswer.Text(507, $"no space: {full.Message}");
        }
        catch (StorageFailedException failed)
        {
            return AdminAnswer.Text(500, failed.Message);
        }
    }

    private async Task<AdminAnswer> TakeAsync(string name)
    {
        if (SnapshotName.IsOwn(name))
        {
            return AdminAnswer.Text(400, $"names that begin with {SnapshotName.OwnPrefix} are reserved for the snapshots that a node takes before its format level rises");
        }

        return await engine.SnapshotAsync(name) switch
        {
            SnapshotResult.BadName => AdminAnswer.Text(400, SnapshotName.Rule),
            SnapshotResult.Exists => AdminAnswer.Text(409, $"snapshot {name} already exists"),
            SnapshotResult.TooMany => AdminAnswer.Text(409, $"there are {Limits.SnapshotsMax} snapshots, which is the maximum: clear one first"),
            _ => Describe((await engine.ListSnapshotsAsync()).Where(one => one.Name == name)),
        };
    }

    private async Task<AdminAnswer> ClearAsync(string name) =>
        !SnapshotName.IsValid(name) ? AdminAnswer.Text(400, SnapshotName.Rule)
        : await engine.ClearSnapshotAsync(name) ? Describe([])
        : AdminAnswer.Text(404, $"there is no snapshot {name}");

    private static AdminAnswer Describe(IEnumerable<StoreSnapshot> snapshots)
    {
        var report = new SnapshotsReport([.. snapshots.Select(static one => new SnapshotReport(one.Name, one.Made, one.Bytes, one.HeldBytes))]);
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(report, SnapshotJson.Default.SnapshotsReport));
    }
}
