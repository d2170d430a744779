using System.CommandLine;
using Coterie.Cli.Dev;
using Coterie.Clients.Cql;
using Coterie.Host.Admin.Findings;
using Coterie.Host.Start;

namespace Coterie.Cli.Cql;

/// <summary>The options of a command that connects to one cluster over CQL, and the exit statuses for failures to connect.</summary>
internal sealed class CqlContact
{
    private readonly ServerOptions _server = new();
    private readonly Option<string> _contact = new("--contact") { Description = "The node to talk to", HelpName = "HOST[:PORT]", DefaultValueFactory = _ => "127.0.0.1" };

    public static async Task<int> FailAsync(string message, int exitCode)
    {
        await Console.Error.WriteLineAsync($"coterie: {message}");
        return exitCode;
    }

    public void AddTo(Command command)
    {
        command.Add(_contact);
        _server.AddTo(command);
    }

    public async Task<int> RunAsync(ParseResult result, Func<CqlServer, Task<int>> run, CancellationToken cancellationToken)
    {
        CqlServer? server = null;
        try
        {
            server = _server.Read(result)(await Contact.ResolveAsync(result.GetValue(_contact)!, DevPlan.CqlPort, cancellationToken));
            return await run(server);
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
            Console.Error.WriteLine($"coterie: {e.Message}");
            return await FailAsync("set Cql:Tls on its nodes, or leave out --authority to connect unencrypted", ExitCodes.Unavailable);
        }
        catch (IOException e)
        {
            Console.Error.WriteLine($"coterie: {e.Message}");
            var tls = server?.Trust is null ? "; if it requires TLS, name its authority with --authority FILE" : "";
            return await FailAsync(Contact.Hint(server?.Address, Deployment.Here) + tls, ExitCodes.Unavailable);
        }
    }
}
