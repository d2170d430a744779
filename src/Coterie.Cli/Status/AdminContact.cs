using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Coterie.Cli.Cql;
using Coterie.Cli.Dev;
using Coterie.Host.Admin;
using Coterie.Host.Start;
using Coterie.Protocol;

namespace Coterie.Cli.Status;

/// <summary>Shared by the commands that use a node's admin API: the address, login and TLS options, and error reporting.</summary>
internal sealed class AdminContact
{
    private readonly ServerOptions _serverOptions = new();

    /// <summary>The timeout of a command's request. It exceeds the node's own timeouts, so a busy node can still report the outcome.</summary>
    public static TimeSpan MaxWait { get; } = TimeSpan.FromSeconds(30);

    private Option<string> Contact { get; } = new("--contact")
    {
        Description = $"The admin address of any node (port {DevPlan.AdminPort} if none is given)",
        HelpName = "HOST[:PORT]",
        DefaultValueFactory = _ => "127.0.0.1",
    };

    /// <param name="alias">An alternative name for the <c>--contact</c> option.</param>
    public void AddTo(Command command, string? alias = null)
    {
        if (alias is not null)
        {
            Contact.Aliases.Add(alias);
        }

        command.Add(Contact);
        _serverOptions.AddLoginTo(command);
        _serverOptions.AddAuthorityTo(command);
    }

    /// <summary>Whether the command line names a node or a role.</summary>
    public bool IsGiven(CommandResult result) => result.GetResult(Contact) is { Implicit: false } || _serverOptions.HasUser(result);

    /// <param name="run">The body of the command, given the client and the node's admin address.</param>
    /// <param name="maxWait">The timeout for each request, or null for <see cref="MaxWait"/>.</param>
    public async Task<int> RunAsync(ParseResult result, Func<AdminClient, IPEndPoint, Task<int>> run, CancellationToken cancellationToken, TimeSpan? maxWait = null)
    {
        try
        {
            var (login, trust) = (_serverOptions.ReadLogin(result), _serverOptions.ReadAuthority(result));
            var admin = await Cql.Contact.ResolveAsync(result.GetValue(Contact)!, DevPlan.AdminPort, cancellationToken);
            using var client = new AdminClient(maxWait ?? MaxWait, login, trust) { ContactHosts = NamedEndPoint.HostsOf(admin) };
            if (login is not null && trust is null)
            {
                // Probe without credentials first. A node that requires TLS fails this request before the password is sent in clear text.
                using var stranger = new AdminClient(maxWait ?? MaxWait);
                await stranger.GetTextAsync(admin, "/healthz", cancellationToken);
            }

            return await run(client, admin);
        }
        catch (FormatException e)
        {
            await Console.Error.WriteLineAsync($"coterie: {e.Message}");
            return ExitCodes.Usage;
        }
        catch (AdminRefusedException e) when (e.IsOfAccess)
        {
            await Console.Error.WriteLineAsync($"coterie: {e.Message}");
            await Console.Error.WriteLineAsync("coterie: log in with --user NAME");
            return ExitCodes.Usage;
        }
        catch (IOException e)
        {
            await Console.Error.WriteLineAsync($"coterie: {e.Message}");
            await Console.Error.WriteLineAsync($"coterie: {Cql.Contact.Hint}; a node on another machine requires TLS: --authority FILE");
            return ExitCodes.Unavailable;
        }
    }
}
