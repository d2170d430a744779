using Coterie.Backups;
using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Restores;
using Coterie.Backups.Runtime;
using Coterie.Backups.Verification;
using Coterie.Backups.Writing;
using Coterie.Host.Admin;
using Coterie.Model.Messages;
using Coterie.Node;
using Coterie.Storage.Rocks;

namespace Coterie.Host.Backups;

/// <summary>The admin routes that make, list, verify and delete backups, and the steps that nodes request from each other.</summary>
internal sealed class BackupRoutes(CoterieNode node, RunList runs)
{
    public const string ListPath = "/backup-list";
    public const string VerifyPath = "/backup-verify";
    public const string DeletePath = "/backup-delete";

    /// <summary>How long listing or deleting may take.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private static readonly AdminAnswer NoAddress = AdminAnswer.Text(400, "give an address with --to, or set Backup:To on the nodes");

    public void AddTo(IDictionary<string, AdminJob> jobs)
    {
        foreach (var path in NodeBackups.StepPaths)
        {
            jobs.Add(path, new AdminJob { Begin = body => StepAsync(path, body), Follow = path == PartJobs.PartPath ? FollowPart : null });
        }

        jobs.Add("/backup", new AdminJob { Begin = body => new(BackUp(body)), Follow = runs.Follow });
        jobs.Add(ListPath, new AdminJob { Begin = body => AnswerAsync(body, ListAsync) });
        jobs.Add(DeletePath, new AdminJob { Begin = body => AnswerAsync(body, DeleteAsync) });
        jobs.Add(VerifyPath, new AdminJob { Begin = body => AnswerAsync(body, VerifyAsync), Follow = runs.Follow });
    }

    private async ValueTask<AdminAnswer> StepAsync(string path, ReadOnlyMemory<byte> body) =>
        AdminAnswer.Of(await NodeBackups.AnswerAsync(node.Backups, new NodeQuestion(path, body)));

    private AdminAnswer FollowPart(string id) => node.Backups is { } backups ? AdminAnswer.Of(backups.FollowPart(id)) : RunList.NotServing;

    private static async Task<AdminAnswer> ListAsync(
        BackupContext context, BackupCatalog catalog, string? name, CancellationToken cancellationToken)
    {
        var backups = (await catalog.ListAsync(cancellationToken)).Where(backup => name is null || backup.Name == name).ToList();
        var list = new BackupList(catalog.Store.Address, backups);
        if (name is not null && backups is [var named] && await TryReadPartsAsync(named) is { } parts)
        {
            var tables = RestorePlan.Of(new RestoreRequest(list.Address, []), parts).Tables;
            list = list with { Tables = [.. tables.Select(static table => table.FullName)] };
        }

        return RunList.Json(list, PartJson.Default.BackupList);

        async Task<IReadOnlyList<BackupPart>?> TryReadPartsAsync(BackupManifest backup)
        {
            try
            {
                return await catalog.ReadPartsAsync(backup.Folder, cancellationToken);
            }
            catch (BackupException)
            {
                // The backup is still listed, without its tables.
                return null;
            }
        }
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

        if ((request.To.Length > 0 ? request.To : node.KnownBackups.Options.To) is not { } address)
        {
            return NoAddress;
        }

        if (node.Backups is not { Service: var service })
        {
            return RunList.NotServing;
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
        ReadOnlyMemory<byte> body, Func<BackupContext, BackupCatalog, string?, CancellationToken, Task<AdminAnswer>> answer)
    {
        if (AdminBody.Parse(body, PartJson.Default.BackupChoice) is not { } choice
            || (choice.Name is { } name && !SnapshotName.IsValid(name)))
        {
            return AdminAnswer.Text(400, $"expected a JSON object with an address and a name; {SnapshotName.Rule}");
        }

        if ((choice.Address ?? node.KnownBackups.Options.To) is not { } address)
        {
            return NoAddress;
        }

        if (node.Backups is not { Context: var context })
        {
            return RunList.NotServing;
        }

        using var timeout = new CancellationTokenSource(Timeout, node.Time);
        try
        {
            return await answer(context, context.CatalogOf(address), choice.Name, timeout.Token).WaitAsync(timeout.Token);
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

    private Task<AdminAnswer> VerifyAsync(BackupContext context, BackupCatalog catalog, string? name, CancellationToken cancellationToken)
    {
        var run = new VerifyRun(context.Storage, context.Pins, catalog.Store.Address, name);
        return Task.FromResult(runs.Begin(() => RunList.Json(run.Progress, PartJson.Default.VerifyProgress), run.RunAsync));
    }

    private static async Task<AdminAnswer> DeleteAsync(
        BackupContext context, BackupCatalog catalog, string? name, CancellationToken cancellationToken)
    {
        if (name is null || await catalog.FindAsync(name, cancellationToken) is not { } backup)
        {
            return AdminAnswer.Text(404, $"there is no backup {name} in {catalog.Store.Address}");
        }

        if (backup.Cluster != context.ClusterId)
        {
            return AdminAnswer.Text(409, $"{name} is a backup of another cluster");
        }

        return await context.Pins.TryDeleteAsync(catalog, name, cancellationToken)
            ? RunList.Json(new BackupList(catalog.Store.Address, [backup]), PartJson.Default.BackupList)
            : AdminAnswer.Text(409, $"{name} is being restored or verified: try again afterwards");
    }
}
