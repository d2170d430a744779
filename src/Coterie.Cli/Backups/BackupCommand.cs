using System.CommandLine;
using System.Net;
using Coterie.Backups.Catalog;
using Coterie.Cli.Snapshots;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Backups;
using Coterie.Host.Start;

namespace Coterie.Cli.Backups;

/// <summary><c>coterie backup</c>: copies the cluster's data while it stays online, or lists, verifies or deletes backups.</summary>
internal static class BackupCommand
{
    public static Command Create()
    {
        var to = new Option<string?>("--to")
        {
            Description = "s3://BUCKET/PREFIX, or a directory that exists on every node's machine (default: the node's Backup:To)",
            HelpName = "ADDRESS",
        };
        var name = new Option<string?>("--name") { Description = "The name of the backup (default: the current time)", HelpName = "NAME" };
        var keep =
            new Option<int?>("--keep") { Description = "Once this backup is complete, keep only the newest N manual ones", HelpName = "N" };
        var list = new Option<bool>("--list") { Description = "List the backups at the address instead; with --name, also its tables" };
        var verify = new Option<bool>("--verify") { Description = "Read and check the named backup, or the last complete one, instead" };
        var delete = new Option<bool>("--delete") { Description = "Delete the named backup instead" };
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var contact = new AdminContact();
        var command =
            new Command("backup", "Back up the data of all nodes; data that is already in an earlier backup there takes no time or space")
        {
            to, name, keep, list, verify, delete, json,
        };
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(keep) is { Tokens: [var given] } && int.TryParse(given.Value, out var count) && count < 1)
            {
                result.AddError("--keep must be at least 1, which keeps this backup");
            }

            if (new Option[] { keep, list, verify, delete }.Count(option => result.GetResult(option) is { Implicit: false }) > 1)
            {
                result.AddError("only one of --keep, --list, --verify and --delete can be used");
            }

            if (result.GetValue(delete) && result.GetResult(name) is null)
            {
                result.AddError("--delete needs --name");
            }
        });
        StoreAddress.Validate(to);
        command.SetAction((result, cancellationToken) =>
        {
            var choice = new BackupChoice(result.GetValue(to) is { } given ? StoreAddress.Of(given) : null, result.GetValue(name));
            var output = new BackupOutput(result.GetValue(json));
            if (result.GetValue(list) || result.GetValue(delete))
            {
                return contact.RunAsync(result, ListOrDeleteAsync, cancellationToken, BackupRoutes.Timeout + AdminClient.UsualPatience);
            }

            var request = new BackupRequest(choice.Address ?? "", choice.Name ?? SnapshotCommand.DefaultName(), result.GetValue(keep));
            return contact.RunAsync(
                result,
                (client, admin) => result.GetValue(verify)
                    ? VerifyAsync(new RemoteOperation(client, admin), choice, output, cancellationToken)
                    : BackUpAsync(client, admin, request, output, cancellationToken),
                cancellationToken);

            async Task<int> ListOrDeleteAsync(AdminClient client, IPEndPoint admin)
            {
                var path = result.GetValue(delete) ? BackupRoutes.DeletePath : BackupRoutes.ListPath;
                var backups = await new RemoteOperation(client, admin)
                    .AskAsync(path, choice, PartJson.Default.BackupChoice, PartJson.Default.BackupList, cancellationToken);
                return backups is null ? ExitCodes.Failure : output.Show(backups, areDeleted: result.GetValue(delete));
            }
        });
        return command;
    }

    private static async Task<int> BackUpAsync(
        AdminClient client, IPEndPoint contact, BackupRequest request, BackupOutput output, CancellationToken cancellationToken)
    {
        var nodes = (await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken)).Nodes;
        var run = new RemoteOperation(client, contact);
        if (await run.BeginAsync("/backup", request, BackupJson.Default.BackupRequest, cancellationToken) is not { } id)
        {
            return ExitCodes.Failure;
        }

        var ended = await run.FollowAsync(
            $"/backup/{id}", BackupJson.Default.BackupProgress, static progress => progress.Done, output.Watch, cancellationToken);
        return output.Show(ended, address => NamedNode.LabelAt(nodes, address));
    }

    private static async Task<int> VerifyAsync(
        RemoteOperation run, BackupChoice choice, BackupOutput output, CancellationToken cancellationToken)
    {
        if (await run.BeginAsync(BackupRoutes.VerifyPath, choice, PartJson.Default.BackupChoice, cancellationToken) is not { } id)
        {
            return ExitCodes.Failure;
        }

        return output.Show(await run.FollowAsync(
            $"{BackupRoutes.VerifyPath}/{id}", PartJson.Default.VerifyProgress, static progress => progress.Done, output.Watch,
            cancellationToken));
    }
}
