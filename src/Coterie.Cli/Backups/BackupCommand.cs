using System.CommandLine;
using System.Net;
using Coterie.Cli.Snapshots;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Backups;
using Coterie.Host.Start;

namespace Coterie.Cli.Backups;

/// <summary><c>coterie backup</c>: copies the data of the whole cluster to a backup directory while it stays online.</summary>
internal static class BackupCommand
{
    public static Command Create()
    {
        var to = new Option<string>("--to") { Description = "A directory that exists on every node's machine, on another disk or shared by all", HelpName = "DIR", Required = true };
        var name = new Option<string?>("--name") { Description = "The name of the backup (default: the current time)", HelpName = "NAME" };
        var keep = new Option<int?>("--keep") { Description = "Once this backup is complete, keep only the newest N", HelpName = "N" };
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var contact = new AdminContact();
        var command = new Command("backup", "Back up the data of all nodes; data that is already in an earlier backup there takes no time or space") { to, name, keep, json };
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(keep) is { Tokens: [var given] } && int.TryParse(given.Value, out var count) && count < 1)
            {
                result.AddError("--keep must be at least 1, which keeps this backup");
            }
        });
        command.SetAction((result, cancellationToken) =>
        {
            var request = new BackupRequest(
                Path.GetFullPath(result.GetValue(to)!),
                result.GetValue(name) ?? SnapshotCommand.DefaultName(),
                result.GetValue(keep));
            return contact.RunAsync(result, (client, admin) => RunAsync(client, admin, request, result.GetValue(json), cancellationToken), cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(AdminClient client, IPEndPoint contact, BackupRequest request, bool json, CancellationToken cancellationToken)
    {
        var nodes = (await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken)).Nodes;
        var run = new RemoteOperation(client, contact);
        if (await run.BeginAsync("/backup", request, BackupJson.Default.BackupRequest, cancellationToken) is not { } id)
        {
            return ExitCodes.Failure;
        }

        var ended = await run.FollowAsync($"/backup/{id}", BackupJson.Default.BackupProgress, static progress => progress.Done, static _ => { }, cancellationToken);
        return BackupOutput.Show(ended, json, address => NamedNode.LabelAt(nodes, address));
    }
}
