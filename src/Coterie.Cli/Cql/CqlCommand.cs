using System.CommandLine;
using System.Net;
using System.Text.RegularExpressions;
using Coterie.Cli.Dev;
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
        var consistency = new Option<string>("--consistency") { Description = "The consistency level", HelpName = "LEVEL", DefaultValueFactory = _ => "ONE" };
        var contact = new Option<string>("--contact") { Description = "The node to talk to", HelpName = "HOST[:PORT]", DefaultValueFactory = _ => "127.0.0.1" };
        var command = new Command("cql", "A CQL shell. Type HELP in it for more: COPY to and from CSV files, SOURCE, DESCRIBE")
        {
            execute, file, keyspace, json, consistency, contact,
        };
        var server = new ServerOptions();
        server.AddTo(command);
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
        command.SetAction((result, cancellationToken) => RunAsync(
            new Settings(result.GetValue(execute), result.GetValue(file), result.GetValue(keyspace), result.GetValue(json)),
            result.GetValue(consistency)!,
            result.GetValue(contact)!,
            () => server.Read(result),
            cancellationToken));
        return command;
    }

    [GeneratedRegex("""^(\w+|"[^"]+")$""")]
    private static partial Regex KeyspaceName();

    private static async Task<int> RunAsync(
        Settings settings, string consistency, string contact, Func<Func<IPEndPoint, CqlServer>> shown, CancellationToken cancellationToken)
    {
        if (!ConsistencyLevelNames.TryParse(consistency, out var level))
        {
            return await FailAsync($"{consistency} is not a consistency level; use one of {ConsistencyLevelNames.All}", ExitCodes.Usage);
        }

        var speaksTls = false;
        try
        {
            var server = shown()(await Contact.ResolveAsync(contact, DevPlan.CqlPort, cancellationToken));
            speaksTls = server.Trust is not null;
            var output = new ShellOutput(terminal: !Console.IsOutputRedirected) { IsJson = settings.Json };
            await using var shell = new CqlShell(server, level, output);
            await shell.ConnectAsync(settings.Keyspace, cancellationToken);
            if (settings is { Execute: null, File: null } && !Console.IsInputRedirected && !Console.IsOutputRedirected)
            {
                Console.WriteLine($"Connected to {server} at {ConsistencyLevelNames.Format(level)}. Type HELP for help, EXIT to leave.");
                await InteractiveShell.RunAsync(shell);
                return ExitCodes.Success;
            }

            var script = settings switch
            {
                { Execute: { } statements } => Script.RunAsync(shell, new StringReader(statements), file: null, cancellationToken),
                { File: { } file and not "-" } => Script.RunFileAsync(shell, file, cancellationToken),
                _ => Script.RunAsync(shell, Console.OpenStandardInput(), file: null, cancellationToken),
            };
            return await script ? ExitCodes.Success : ExitCodes.Failure;
        }
        catch (FormatException e)
        {
            return await FailAsync(e.Message, ExitCodes.Usage);
        }
        catch (CredentialsNeededException)
        {
            return await FailAsync("the cluster requires a login: log in with --user NAME", ExitCodes.Usage);
        }
        catch (CqlErrorException e)
        {
            return await FailAsync(e.Message, ExitCodes.Failure);
        }
        catch (TlsNotSpokenException e)
        {
            await Console.Error.WriteLineAsync($"coterie: {e.Message}");
            return await FailAsync("set Cql:Tls on its nodes, or leave out --authority to connect unencrypted", ExitCodes.Unavailable);
        }
        catch (IOException e)
        {
            await Console.Error.WriteLineAsync($"coterie: {e.Message}");
            return await FailAsync(speaksTls ? Contact.Hint : $"{Contact.Hint}; if it requires TLS, name its authority with --authority FILE", ExitCodes.Unavailable);
        }
    }

    private static async Task<int> FailAsync(string message, int exitCode)
    {
        await Console.Error.WriteLineAsync($"coterie: {message}");
        return exitCode;
    }

    private sealed record Settings(string? Execute, string? File, string? Keyspace, bool Json);
}
