using Coterie.Host.Admin;
using Coterie.Host.ObjectStores;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Backups;

/// <summary>The admin routes that make, list, verify and delete backups.</summary>
internal sealed class BackupRoutes(BackupService service, ObjectStoreFactory stores, RunList runs, TimeProvider time, ILogger logger)
{
    public const string ListPath = "/backup-list";
    public const string VerifyPath = "/backup-verify";
    public const string DeletePath = "/backup-delete";

    /// <summary>How long listing or deleting may take.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private static readonly AdminAnswer NoAddress = AdminAnswer.Text(400, "give an address with --to, or set Backup:To on the nodes");

    public void AddTo(IDictionary<string, AdminJob> jobs)
    {
        jobs.Add("/backup", new AdminJob { Begin = body => new(BackUp(body)), Follow = runs.Follow });
        jobs.Add(ListPath, new AdminJob { Begin = body => AnswerAsync(body, ListAsync) });
        jobs.Add(DeletePath, new AdminJob { Begin = body => AnswerAsync(body, DeleteAsync) });
        jobs.Add(VerifyPath, new AdminJob { Begin = body => AnswerAsync(body, VerifyAsync), Follow = runs.Follow });
    }

    private static async Task<AdminAnswer> ListAsync(BackupCatalog catalog, string? name, CancellationToken cancellationToken)
    {
        var backups = (await catalog.ListAsync(cancellationToken)).Where(backup => name is null || backup.Name == name);
        return RunList.Json(new BackupList(catalog.Store.Address, [.. backups]), PartJson.Default.BackupList);
    }

    private AdminAnswer BackUp(ReadOnlyMemory<byte> body)
    {
        if (AdminBody.Parse(body, BackupJson.Default.BackupRequest) is not { Keep: null or >= 1 } request
            || !SnapshotName.IsValid(request.Name))
        {
            return AdminAnswer.Text(
                400,
                "not a request for a backup: expected a JSON object with an address (to), a name, and how many to keep; "
                + SnapshotName.Rule);
        }

        if ((request.To.Length > 0 ? request.To : service.Address) is not { } address)
        {
            return NoAddress;
        }

        try
        {
            var run = service.NewRun(request with { To = address }, BackupKind.Manual);
            return runs.Begin(() => RunList.Json(run.Progress, BackupJson.Default.BackupProgress), run.RunAsync);
        }
        catch (BackupException refusal)
        {
            return AdminAnswer.Text(409, refusal.Message);
        }
    }

    private async ValueTask<AdminAnswer> AnswerAsync(
        ReadOnlyMemory<byte> body, Func<BackupCatalog, string?, CancellationToken, Task<AdminAnswer>> answer)
    {
        if (AdminBody.Parse(body, PartJson.Default.BackupChoice) is not { } choice
            || (choice.Name is { } name && !SnapshotName.IsValid(name)))
        {
            return AdminAnswer.Text(400, $"expected a JSON object with an address and a name; {SnapshotName.Rule}");
        }

        if ((choice.Address ?? service.Address) is not { } address)
        {
            return NoAddress;
        }

        using var timeout = new CancellationTokenSource(Timeout, time);
        try
        {
            return await answer(service.CatalogOf(address), choice.Name, timeout.Token).WaitAsync(timeout.Token);
        }
        catch (Exception exception) when (exception is IOException or BackupException)
        {
            return AdminAnswer.Text(409, exception.Message);
        }
        catch (OperationCanceledException)
        {
            return AdminAnswer.Text(504, "the store did not answer in time");
        }
    }

    private Task<AdminAnswer> VerifyAsync(BackupCatalog catalog, string? name, CancellationToken cancellationToken)
    {
        var run = new VerifyRun(stores.Open, catalog.Store.Address, name, time, logger);
        return Task.FromResult(runs.Begin(() => RunList.Json(run.Progress, PartJson.Default.VerifyProgress), run.RunAsync));
    }

    private async Task<AdminAnswer> DeleteAsync(BackupCatalog catalog, string? name, CancellationToken cancellationToken)
    {
        if (name is null || await catalog.FindAsync(name, cancellationToken) is not { } backup)
        {
            return AdminAnswer.Text(404, $"there is no backup {name} in {catalog.Store.Address}");
        }

        if (backup.Cluster != service.Cluster)
        {
            return AdminAnswer.Text(409, $"{name} is a backup of another cluster");
        }

        return await BackupPins.TryDeleteAsync(catalog, name, cancellationToken)
            ? RunList.Json(new BackupList(catalog.Store.Address, [backup]), PartJson.Default.BackupList)
            : AdminAnswer.Text(409, $"{name} is being restored or verified: try again afterwards");
    }
}
