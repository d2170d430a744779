using System.CommandLine;
using System.Text.RegularExpressions;
using Coterie.Cli.Cql.Copy;
using Coterie.Cli.Cql.Scripts;
using Coterie.Clients.Cql;
using Coterie.Host.Start;
using Coterie.Model.Consistency;

namespace Coterie.Cli.Cql;

/// <summary><c>coterie cql</c>: the shell. Statements come from <c>-e</c>, a file, a pipe, or a terminal with line editing.</summary>
internal static partial class CqlCommand
{
    public static Command Create()
    {
        var execute = new Option<string?>("--execute", "-e") { Description = "Run these statements and exit", HelpName = "STATEMENT" };
        var file = new Option<string?>("--file", "-f") { Description = "Run this script and exit; - is standard input", HelpName = "FILE" };
        var keyspace = new Option<string?>("--keyspace", "-k") { Description = "Start in this keyspace", HelpName = "KEYSPACE" };
        var json = new Option<bool>("--json") { Description = "Print each row as a JSON object on its own line" };
        var consistency = new Option<string?>("--consistency")
        {
            Description = "The consistency level. By default LOCAL_ONE, which needs a local quorum, and QUORUM for COPY TO",
            HelpName = "LEVEL",
        };
        var command = new Command("cql", "A CQL shell. Type HELP in it for more: COPY to and from CSV files, SOURCE, DESCRIBE")
        {
            execute, file, keyspace, json, consistency,
        };
        var contact = new CqlContact();
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(execute) is not null && result.GetResult(file) is not null)
            {
                result.AddError("--execute and --file cannot be used together");
            }

            if (result.GetResult(keyspace)?.Tokens is [{ Value: var name }] && !KeyspaceName().IsMatch(name))
            {
                result.AddError($"--keyspace: '{name}' is not the name of a keyspace");
            }
        });
        command.SetAction((result, cancellationToken) =>
        {
            var (name, level) = (result.GetValue(consistency), default(ConsistencyLevel));
            var settings = new Settings(result.GetValue(execute), result.GetValue(file), result.GetValue(keyspace), result.GetValue(json));
            return name is null || ConsistencyLevelNames.TryParse(name, out level)
                ? contact.RunAsync(
                    result, server => RunAsync(server, settings, name is null ? null : level, cancellationToken), cancellationToken)
                : CqlContact.FailAsync($"{name} is not a consistency level; use one of {ConsistencyLevelNames.All}", ExitCodes.Usage);
        });
        return command;
    }

    [GeneratedRegex("""^(\w+|"[^"]+")$""")]
    private static partial Regex KeyspaceName();

    private static async Task<int> RunAsync(
        CqlServer server, Settings settings, ConsistencyLevel? level, CancellationToken cancellationToken)
    {
        using var output = new ShellOutput(terminal: !Console.IsOutputRedirected) { IsJson = settings.Json };
        await using var shell = new CqlShell(server, level, output);
        await shell.ConnectAsync(settings.Keyspace, cancellationToken);
        if (settings is { Execute: null, File: null } && !Console.IsInputRedirected && !Console.IsOutputRedirected)
        {
            Console.WriteLine($"Connected to {server} at {ConsistencyLevelNames.Format(shell.Level)}. Type HELP for help, EXIT to leave.");
            await InteractiveShell.RunAsync(shell);
            return ExitCodes.Success;
        }

        shell.IsInputTheScript = settings.Execute is null && (settings.File is null or "-" || FilePath.IsStandardInput(settings.File));
        var script = settings switch
        {
            { Execute: { } statements } => Script.RunAsync(shell, new StringReader(statements), file: null, cancellationToken),
            { File: { } file and not "-" } => Script.RunFileAsync(shell, file, cancellationToken),
            _ => Script.RunAsync(shell, Console.OpenStandardInput(), file: null, cancellationToken),
        };
        return await script ? ExitCodes.Success : ExitCodes.Failure;
    }

    private sealed record Settings(string? Execute, string? File, string? Keyspace, bool Json);
}
