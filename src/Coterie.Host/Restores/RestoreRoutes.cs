using Coterie.Host.Access;
using Coterie.Host.Admin;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Node;

namespace Coterie.Host.Restores;

/// <summary>The admin route that starts a restore.</summary>
internal sealed class RestoreRoutes(CoterieNode node, ObjectStoreFactory stores, KeyFile? keyFile, RunList runs, RestoreWorker worker)
{
    public void AddTo(IDictionary<string, AdminJob> jobs) =>
        jobs.Add("/restore", new AdminJob { Begin = body => new(Restore(body)), Follow = runs.Follow });

    public RestoreRun NewRun(RestoreRequest request) => new(request, node, stores, keyFile, node.Time, worker);

    private AdminAnswer Restore(ReadOnlyMemory<byte> body)
    {
        if (AdminBody.Parse(body, BackupJson.Default.RestoreRequest) is not { } request
            || request is { As: not null, Replace: true } or { Roles: false, WithoutTables: true })
        {
            return AdminAnswer.Text(400, "not a request to restore: expected a JSON object with an address (from) and tables");
        }

        var run = NewRun(request);
        return runs.Begin(() => RunList.Json(run.Progress, BackupJson.Default.RestoreProgress), run.RunAsync);
    }
}
