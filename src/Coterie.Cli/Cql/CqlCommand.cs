using System.CommandLine;
using System.Net;
using Coterie.Cli.Dev;
using Coterie.Clients.Cql;
using Coterie.Host.Start;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Cli.Cql;

/// <summary><c>coterie cql</c>: a small shell. Statements come from <c>-e</c>, from a terminal with line editing, or from a pipe or file.</summary>
internal static class CqlCommand
{
    public static Command Create()
    {
        var execute = new Option<string?>("--execute", "-e") { Description = "Run these statements and exit", HelpName = "STATEMENT" };
        var consistency = new Option<string>("--consistency") { Description = "The consistency level", HelpName = "LEVEL", DefaultValueFactory = _ => "ONE" };
        var contact = new Option<string>("--contact") { Description = "The node to talk to", HelpName = "HOST[:PORT]", DefaultValueFactory = _ => "127.0.0.1" };
        var command = new Command("cql", "A CQL shell. Type HELP in it for more: COPY to and from CSV files, SOURCE, DESCRIBE") { execute, consistency, contact };
        var server = new ServerOptions();
        server.AddTo(command);
        command.SetAction((result, cancellationToken) =>
            RunAsync(result.GetValue(execute), result.GetValue(consistency)!, result.GetValue(contact)!, () => server.Read(result), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string? execute, string consistency, string contact, Func<Func<IPEndPoint, CqlServer>> shown, CancellationToken cancellationToken)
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
            var interactive = execute is null && !Console.IsInputRedirected && !Console.IsOutputRedirected;
            await using var shell = new CqlShell(server, level, interactive || !Console.IsOutputRedirected);
            await shell.ConnectAsync(cancellationToken);
            if (interactive)
            {
                return await InteractAsync(shell, server.ToString(), level);
            }

            var script = execute is null
                ? Script.RunAsync(shell, Console.OpenStandardInput(), file: null, cancellationToken)
                : Script.RunAsync(shell, new StringReader(execute), file: null, cancellationToken);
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

    private static async Task<int> InteractAsync(CqlShell shell, string server, ConsistencyLevel level)
    {
        Console.WriteLine($"Connected to {server} at {ConsistencyLevelNames.Format(level)}. Type HELP for help, EXIT to leave.");
        Console.TreatControlCAsInput = true;
        var editor = new LineEditor();
        var splitter = new StatementSplitter();
        while (!shell.ExitRequested)
        {
            var prompt = splitter.HasPending ? "   ... " : shell.Keyspace.Length == 0 ? "cql> " : $"cql:{shell.Keyspace}> ";
            var line = editor.Read(prompt, out var interrupted);
            if (line is null)
            {
                break;
            }

            if (interrupted)
            {
                splitter.Finish();
                continue;
            }

            if (!splitter.HasPending && ShellCommand.IsLine(line))
            {
                await shell.RunAsync(line, CancellationToken.None);
                continue;
            }

            foreach (var statement in splitter.Add(line))
            {
                await shell.RunAsync(statement.Text, CancellationToken.None);
            }
        }

        return ExitCodes.Success;
    }
}
