using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Coterie.Cli.Cql;
using Coterie.Cli.Dev;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Status;

/// <summary>What commands that ask a node about itself have in common: where it is, what is shown there, and how it is told that nobody answers.</summary>
internal sealed class AdminContact
{
    private readonly ServerOptions _shown = new();

    private Option<string> Contact { get; } = new("--contact")
    {
        Description = $"The admin address of any node (port {DevPlan.AdminPort} if none is given)",
        HelpName = "HOST[:PORT]",
        DefaultValueFactory = _ => "127.0.0.1",
    };

    /// <param name="alias">What else the address may be called.</param>
    public void AddTo(Command command, string? alias = null)
    {
        if (alias is not null)
        {
            Contact.Aliases.Add(alias);
        }

        command.Add(Contact);
        _shown.AddLoginTo(command);
        _shown.AddAuthorityTo(command);
    }

    /// <summary>Whether the command line names a node or a role.</summary>
    public bool IsGiven(CommandResult result) => result.GetResult(Contact) is { Implicit: false } || _shown.HasUser(result);

    /// <param name="run">Asks it.</param>
    /// <param name="patience">For one answer; null: what is enough for a report.</param>
    public async Task<int> RunAsync(ParseResult result, Func<AdminClient, IPEndPoint, Task<int>> run, CancellationToken cancellationToken, TimeSpan? patience = null)
    {
        try
        {
            var (login, trust) = (_shown.ReadLogin(result), _shown.ReadAuthority(result));
            using var client = new AdminClient(patience ?? AdminClient.UsualPatience, login, trust);
            var admin = await Cql.Contact.ResolveAsync(result.GetValue(Contact)!, DevPlan.AdminPort, cancellationToken);
            if (login is not null && trust is null)
            {
                // A node that speaks TLS there does not answer this: better known before the password has gone out for everybody to read.
                using var stranger = new AdminClient();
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
