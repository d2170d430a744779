using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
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
        var from = new Option<string>("--from")
        {
            Description = "The directory or s3://BUCKET/PREFIX of a backup, or of several (the latest is used)",
            HelpName = "ADDRESS[/NAME]",
            Required = true,
        };
        var at = new Option<DateTimeOffset?>("--at")
        {
            Description = "Use the last complete backup that ended before this time, as in 2026-12-24T18:00 (UTC unless it has an offset)",
            HelpName = "TIME",
            CustomParser = ParseTime,
        };
        var roles = new Option<bool>("--roles") { Description = "Also restore roles, their permissions and their access keys" };
        var withoutKeys = new Option<bool>("--without-keys") { Description = "With --roles: leave out access keys, if their key file is lost" };
        var withoutTables = new Option<bool>("--without-tables") { Description = "With --roles: restore nothing else" };
        var table = new Option<string[]>("--table") { Description = "Only this table or keyspace; can be repeated", HelpName = "KEYSPACE[.TABLE]", AllowMultipleArgumentsPerToken = true };
        var other = new Option<string?>("--as") { Description = "Restore under this name, next to the existing table in its keyspace", HelpName = "NAME" };
        var replace = new Option<bool>("--replace") { Description = "Replace the existing tables; they are dropped once all rows are restored" };
        var incomplete = new Option<bool>("--incomplete") { Description = "Restore what is there, even if parts of the backup are missing" };
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var contact = new AdminContact();
        var command = new Command("restore", "Recreate tables and their rows from a backup")
        {
            from, at, table, other, replace, incomplete, roles, withoutKeys, withoutTables, json,
        };
        StoreAddress.Validate(from);
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(other) is not null && result.GetValue(replace))
            {
                result.AddError("--as and --replace cannot be used together");
            }

            if ((result.GetValue(withoutKeys) || result.GetValue(withoutTables)) && !result.GetValue(roles))
            {
                result.AddError("--without-keys and --without-tables need --roles");
            }
        });
        command.SetAction((result, cancellationToken) =>
        {
            var request = new RestoreRequest(
                StoreAddress.Of(result.GetValue(from)!), result.GetValue(table) ?? [], result.GetValue(other), result.GetValue(replace),
                result.GetValue(incomplete))
            {
                At = result.GetValue(at),
                Roles = result.GetValue(roles),
                WithoutKeys = result.GetValue(withoutKeys),
                WithoutTables = result.GetValue(withoutTables),
            };
            return contact.RunAsync(result, (client, admin) => RunAsync(client, admin, request, result.GetValue(json), cancellationToken), cancellationToken);
        });
        return command;
    }

    private static DateTimeOffset? ParseTime(ArgumentResult result)
    {
        string[] formats = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyyMMdd'T'HHmmssK"];
        var text = result.Tokens[0].Value.Replace(' ', 'T');
        if (!DateTimeOffset.TryParseExact(text, formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
        {
            result.AddError("--at takes a time such as 2026-12-24T18:00Z or 2026-12-24T19:00:30+01:00");
            return null;
        }

        if (DateTimeOffset.ParseExact(text, formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeLocal) is var local && local != time)
        {
            result.AddError($"--at {text} may be UTC or local time: write {time:yyyy-MM-dd'T'HH:mm:ss}Z or {local:yyyy-MM-dd'T'HH:mm:ssK}");
            return null;
        }

        return time;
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
