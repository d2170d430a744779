using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Backups;
using Coterie.Host.Start;

namespace Coterie.Cli.Backups;

/// <summary><c>coterie restore</c>: restores tables from a backup into a cluster of any size, as new tables.</summary>
internal static class RestoreCommand
{
    public static Command Create()
    {
        var from = new Option<string>("--from") { Description = "The directory of a backup, or of several (the latest is used). The contact node reads it", HelpName = "DIR[/NAME]", Required = true };
        var table = new Option<string[]>("--table") { Description = "Only this table; can be repeated", HelpName = "KEYSPACE.TABLE", AllowMultipleArgumentsPerToken = true };
        var other = new Option<string?>("--as") { Description = "Restore under this name, next to the existing table in its keyspace", HelpName = "NAME" };
        var replace = new Option<bool>("--replace") { Description = "Replace the existing tables; they are dropped once all rows are restored" };
        var incomplete = new Option<bool>("--incomplete") { Description = "Restore what is there, even if parts of the backup are missing" };
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var contact = new AdminContact();
        var command = new Command("restore", "Recreate tables and their rows from a backup") { from, table, other, replace, incomplete, json };
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(other) is not null && result.GetValue(replace))
            {
                result.AddError("--as and --replace cannot be used together");
            }
        });
        command.SetAction((result, cancellationToken) =>
        {
            var request = new RestoreRequest(Path.GetFullPath(result.GetValue(from)!), result.GetValue(table) ?? [], result.GetValue(other), result.GetValue(replace), result.GetValue(incomplete));
            return contact.RunAsync(result, (client, admin) => RunAsync(client, admin, request, result.GetValue(json), cancellationToken), cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(AdminClient client, IPEndPoint contact, RestoreRequest request, bool json, CancellationToken cancellationToken)
    {
        var run = new RemoteOperation(client, contact);
        if (await run.BeginAsync("/restore", request, BackupJson.Default.RestoreRequest, cancellationToken) is not { } id)
        {
            return ExitCodes.Failure;
        }

        var output = new RestoreOutput(json);
        var ended = await output.WatchAsync(report => run.FollowAsync($"/restore/{id}", BackupJson.Default.RestoreProgress, static progress => progress.Done, report, cancellationToken));
        output.Show(ended);
        return ended.Failure is null ? ExitCodes.Success : ExitCodes.Failure;
    }
}
