using Coterie.Host.Admin;
using Coterie.Node;

namespace Coterie.Host.Backups;

/// <summary>The admin route that starts a restore.</summary>
internal sealed class RestoreRoutes(CoterieNode node, RunList runs)
{
    public void AddTo(IDictionary<string, AdminJob> jobs) =>
        jobs.Add("/restore", new AdminJob { Begin = body => new(Restore(body)), Follow = runs.Follow });

    private AdminAnswer Restore(ReadOnlyMemory<byte> body)
    {
        if (AdminBody.Parse(body, BackupJson.Default.RestoreRequest) is not { } request
            || request is { As: not null, Replace: true } or { Roles: false, WithoutTables: true })
        {
            return AdminAnswer.Text(400, "not a request to restore: expected a JSON object with an address (from) and tables");
        }

        return node.Backups?.NewRestore(request) is { } run
            ? runs.Begin(() => RunList.Json(run.Progress, BackupJson.Default.RestoreProgress), run.RunAsync)
            : RunList.NotServing;
    }
}
