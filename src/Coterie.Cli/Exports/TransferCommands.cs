using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Backups.Exports;
using Coterie.Cli.Backups;
using Coterie.Cli.Status;
using Coterie.Host.Backups;
using Coterie.Host.Start;

namespace Coterie.Cli.Exports;

/// <summary><c>coterie import</c> and <c>coterie export</c>: read and write a table in the format of DynamoDB's "export to S3".</summary>
internal static class TransferCommands
{
    private const int DefinitionLengthMax = 48 * 1024;

    public static Command CreateImport()
    {
        var from = Address("--from", "The export, or a prefix that has only one: a directory of the contact node, or s3://BUCKET/PREFIX");
        var definition = new Option<string?>("--definition")
        {
            Description = "Create the table from this output of 'aws dynamodb describe-table', or request of CreateTable",
            HelpName = "FILE",
            CustomParser = static result => ReadDefinition(result.Tokens[0].Value, result.AddError),
        };
        var overwrite = new Option<bool>("--overwrite") { Description = "Allow a table with items, and replace those with equal keys" };
        return Complete(
            new Command("import", "Load a table export of Amazon DynamoDB; repeat the command to resume") { from, definition, overwrite },
            TransferRoutes.ImportPath,
            TransferJson.Default.ImportRequest,
            (given, table) => new(StoreAddress.Of(given.GetValue(from)!), table, given.GetValue(definition), given.GetValue(overwrite)),
            "imported from");
    }

    public static Command CreateExport()
    {
        var to = Address("--to", "A directory of the contact node, or s3://BUCKET/PREFIX. The export gets a new folder there");
        return Complete(
            new Command("export", "Write a table in the format of Amazon DynamoDB's exports") { to },
            TransferRoutes.ExportPath,
            TransferJson.Default.ExportRequest,
            (given, table) => new(StoreAddress.Of(given.GetValue(to)!), table),
            "exported to");
    }

    private static Option<string> Address(string name, string description)
    {
        var option = new Option<string>(name) { Description = description, HelpName = "ADDRESS", Required = true };
        StoreAddress.Validate(option);
        return option;
    }

    private static string? ReadDefinition(string path, Action<string> refuse)
    {
        try
        {
            using var file = File.OpenText(path);
            var text = new char[DefinitionLengthMax + 1];
            if (file.ReadBlock(text) is <= DefinitionLengthMax and var length)
            {
                return new string(text, 0, length);
            }

            refuse($"--definition can have at most {DefinitionLengthMax} characters");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            refuse($"--definition cannot be read: {exception.Message}");
        }

        return null;
    }

    /// <summary>Adds the options and the action that both commands have.</summary>
    private static Command Complete<T>(
        Command command, string path, JsonTypeInfo<T> type, Func<ParseResult, string, T> request, string done)
    {
        var table = new Option<string>("--table") { Description = "A table of DynamoDB's API", HelpName = "NAME", Required = true };
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var contact = new AdminContact();
        command.Add(table);
        command.Add(json);
        contact.AddTo(command);
        command.SetAction((given, cancellationToken) => contact.RunAsync(
            given, (client, admin) => RunAsync(new RemoteOperation(client, admin), given, cancellationToken), cancellationToken));
        return command;

        async Task<int> RunAsync(RemoteOperation run, ParseResult given, CancellationToken cancellationToken)
        {
            if (await run.BeginAsync(path, request(given, given.GetValue(table)!), type, cancellationToken) is not { } id)
            {
                return ExitCodes.Failure;
            }

            var lines = new ProgressLines();
            var ended = await run.FollowAsync(
                $"{path}/{id}",
                TransferJson.Default.TransferProgress,
                static progress => progress.Done,
                progress => lines.Report($"{progress.Stage}: {progress.Items:N0} items, {(int)(100 * progress.Fraction)} %"),
                cancellationToken);
            Show(ended, given.GetValue(json), done);
            return ended.Failure is null ? ExitCodes.Success : ExitCodes.Failure;
        }
    }

    private static void Show(TransferProgress ended, bool json, string done)
    {
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(ended, TransferJson.Default.TransferProgress));
            return;
        }

        foreach (var note in ended.Notes)
        {
            Console.WriteLine($"note: {note}");
        }

        if (ended.Failure is null)
        {
            Console.WriteLine($"{ended.Items:N0} items {done} {ended.Export}");
        }
        else
        {
            Console.Error.WriteLine($"coterie: {ended.Failure}");
        }
    }
}
