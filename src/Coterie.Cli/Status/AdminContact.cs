using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using System.Net.Sockets;
using Coterie.Cli.Cql;
using Coterie.Cli.Dev;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Host.Start;
using Coterie.Protocol;

namespace Coterie.Cli.Status;

/// <summary>Shared by the commands that use a node's admin API: the address, timeout, login and TLS options, and error reporting.</summary>
internal sealed class AdminContact
{
    private readonly ServerOptions _serverOptions = new();

    private readonly Option<string[]> _contacts = new("--contact")
    {
        Description = $"The admin address of any node (port {DevPlan.AdminPort} if none is given). "
            + "Of several, separated by commas, the first that answers is used",
        HelpName = "HOST[:PORT]",
        DefaultValueFactory = _ => ["127.0.0.1"],
    };

    private readonly Option<int?> _timeout = NumberOption.WithoutDefault(
        "--timeout",
        "SECONDS",
        "How long to wait for each answer of a node (by default 5 for status, and 30 or more for other commands)",
        least: 1,
        most: 3_600);

    /// <summary>The timeout of a command's request. It exceeds the node's own, so a busy node can still report the outcome.</summary>
    public static TimeSpan MaxWait { get; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether a command line acts on the contact node itself. Such a command must not fall back to another node.</summary>
    public Func<CommandResult, bool> IsAboutContact { get; init; } = static _ => false;

    /// <param name="alias">An alternative name for the <c>--contact</c> option.</param>
    public void AddTo(Command command, string? alias = null)
    {
        if (alias is not null)
        {
            _contacts.Aliases.Add(alias);
        }

        command.Add(_contacts);
        command.Add(_timeout);
        _serverOptions.AddLoginTo(command);
        _serverOptions.AddAuthorityTo(command);
        command.Validators.Add(Validate);
    }

    /// <summary>Whether the command line names a node or a role.</summary>
    public bool IsGiven(CommandResult result) => result.GetResult(_contacts) is { Implicit: false } || _serverOptions.HasUser(result);

    /// <param name="run">The body of the command, given the client and the node's admin address.</param>
    /// <param name="maxWait">The timeout for each request without <c>--timeout</c>, or null for <see cref="MaxWait"/>.</param>
    /// <param name="unanswered">Called with the error if a request gets no usable answer, but not for a usage or login error.</param>
    public async Task<int> RunAsync(
        ParseResult result,
        Func<AdminClient, IPEndPoint, Task<int>> run,
        CancellationToken cancellationToken,
        TimeSpan? maxWait = null,
        Action<string>? unanswered = null)
    {
        TimeSpan? given = result.GetValue(_timeout) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
        var timeout = given ?? maxWait ?? MaxWait;
        IPEndPoint? admin = null;
        CertificateTrust? trust = null;
        try
        {
            var login = _serverOptions.ReadLogin(result);
            trust = _serverOptions.ReadAuthority(result);
            admin = await ChooseAsync(Split(result.GetValue(_contacts)!), trust, given ?? AdminClient.UsualPatience, cancellationToken);
            using var client = new AdminClient(timeout, login, trust) { ContactHosts = NamedEndPoint.HostsOf(admin) };
            if (login is not null && trust is null)
            {
                // Probe without credentials first. A node that requires TLS fails this request before the password is sent in clear text.
                using var stranger = new AdminClient(timeout);
                await stranger.GetTextAsync(admin, "/healthz", cancellationToken);
            }

            return await run(client, admin);
        }
        catch (FormatException e) when (e.InnerException is SocketException)
        {
            // The name may be mistyped. But on Kubernetes, a service without a ready pod has no address either.
            unanswered?.Invoke(e.Message);
            await Console.Error.WriteLineAsync($"coterie: {e.Message}");
            return await CqlContact.FailAsync(Contact.Hint(address: null, Deployment.Here), ExitCodes.Usage);
        }
        catch (FormatException e)
        {
            return await CqlContact.FailAsync(e.Message, ExitCodes.Usage);
        }
        catch (AdminRefusedException e) when (e.IsOfAccess)
        {
            await Console.Error.WriteLineAsync($"coterie: {e.Message}");
            return await CqlContact.FailAsync("log in with --user NAME", ExitCodes.Usage);
        }
        catch (AdminRefusedException e)
        {
            unanswered?.Invoke(e.Message);
            return await CqlContact.FailAsync(e.Message, ExitCodes.Unavailable);
        }
        catch (IOException e)
        {
            unanswered?.Invoke(e.Message);
            await Console.Error.WriteLineAsync($"coterie: {e.Message}");
            var tls = trust is null ? "; a node on another machine requires TLS: --authority FILE" : "";
            var hint = e.InnerException is OperationCanceledException
                ? "give a busy node more time with --timeout SECONDS, or name another node with --contact HOST[:PORT]"
                : Contact.Hint(admin, Deployment.Here) + tls;
            return await CqlContact.FailAsync(hint, ExitCodes.Unavailable);
        }
    }

    private static string[] Split(IEnumerable<string> values) =>
        [.. values.SelectMany(static value => value.Split(',', StringSplitOptions.TrimEntries))];

    /// <summary>
    /// Returns the only contact, or the first of several that answers. It is chosen before the command runs, because a request that has
    /// timed out may have taken effect, and must not be repeated elsewhere.
    /// </summary>
    /// <exception cref="IOException">None of several answers.</exception>
    private static async Task<IPEndPoint> ChooseAsync(
        string[] contacts, CertificateTrust? trust, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (contacts is [var only])
        {
            return await Contact.ResolveAsync(only, DevPlan.AdminPort, cancellationToken);
        }

        var problems = new List<string>();
        IPEndPoint? notServing = null;
        foreach (var contact in contacts)
        {
            IPEndPoint? admin = null;
            try
            {
                admin = await Contact.ResolveAsync(contact, DevPlan.AdminPort, cancellationToken);
                using var client = new AdminClient(timeout, credentials: null, trust) { ContactHosts = NamedEndPoint.HostsOf(admin) };
                await client.GetTextAsync(admin, "/readyz?majority=false", cancellationToken);
                return admin;
            }
            catch (AdminRefusedException)
            {
                // The node is starting or sick, so it is used only if no later one serves.
                notServing ??= admin;
            }
            catch (Exception e) when (e is IOException or FormatException { InnerException: SocketException })
            {
                problems.Add(e.Message);
            }
        }

        return notServing ?? throw new IOException(string.Join("; ", problems));
    }

    private void Validate(CommandResult result)
    {
        var contacts = Split(result.GetResult(_contacts)?.Tokens.Select(static token => token.Value) ?? []);
        if (contacts.Length > 1 && IsAboutContact(result))
        {
            result.AddError("this is about the contact node itself, so --contact must name only one");
        }
    }
}
