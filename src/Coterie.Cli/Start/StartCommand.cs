using System.CommandLine;
using Coterie.Host.Configuration;
using Coterie.Host.Start;
using Coterie.WebConsole;
using Microsoft.Extensions.Logging;

namespace Coterie.Cli.Start;

/// <summary><c>coterie start</c>: runs a node, or a machine's nodes, in the foreground, as a service manager would.</summary>
internal static class StartCommand
{
    public static Command Create()
    {
        var replaced = new Option<string?>("--replace")
        {
            Description = "With --join: replace a dead node that will not come back, given by id, name or address", HelpName = "NODE",
        };
        var command = Create("start", "Run one node, or as many as the setting Nodes says, in the foreground; any setting can be given as --Key=Value or COTERIE__Key", result => result.GetValue(replaced));
        command.Add(replaced);
        return command;
    }

    /// <summary><c>coterie replace NODE</c>: like <c>start</c>, for a new node that replaces a dead one.</summary>
    public static Command CreateReplace()
    {
        var replaced = new Argument<string>("NODE") { Description = "The id or name of the dead node, or one of its addresses" };
        replaced.Validators.Add(static argument =>
        {
            if (argument.Tokens is [{ Value: ['-', ..] setting }])
            {
                argument.AddError($"the node to replace must come first, before {setting}");
            }
        });
        var command = Create(
            "replace", "Run a new node, like 'start', to replace a dead one that will not come back; --join names a member", result => result.GetValue(replaced));
        command.Add(replaced);
        return command;
    }

    /// <summary><c>coterie check-config</c>: checks whether a node would start with a configuration.</summary>
    public static Command CreateCheck()
    {
        var config = new Argument<string>("FILE") { Description = "A JSON file, as for 'coterie start --config'" };
        var command = new Command("check-config", "Check a node's configuration and print one line per problem") { config };
        command.TreatUnmatchedTokensAsErrors = false;
        command.SetAction(result =>
        {
            var exitCode = NodeHost.Check(new NodeArguments(result.GetValue(config), [.. result.UnmatchedTokens], ExitWithParent: false));
            if (exitCode == ExitCodes.Success)
            {
                Console.WriteLine("the configuration is valid");
            }

            return exitCode;
        });
        return command;
    }

    /// <param name="replaced">Returns the id, name or address of the node to replace, or null if there is none.</param>
    private static Command Create(string name, string description, Func<ParseResult, string?> replaced)
    {
        var config = new Option<string?>("--config") { Description = "A JSON file", HelpName = "FILE" };
        var withParent = new Option<bool>("--exit-with-parent") { Description = "Stop when standard input ends", Hidden = true };
        var insecure = new Option<bool>(HostOptionsReader.InsecureFlag)
        {
            Description = "Allow non-loopback addresses without authentication and TLS",
        };
        var join = new Option<string[]>("--join")
        {
            Description = "Join the cluster of the node at this peer address; can be repeated", HelpName = "ADDRESS",
        };
        var number = new Option<int?>(MachineSupervisor.NumberOption) { Description = "Run only this one of Nodes", Hidden = true };
        var command = new Command(name, description) { config, join, withParent, insecure, number };
        command.TreatUnmatchedTokensAsErrors = false;
        command.SetAction(result =>
        {
            IEnumerable<string> settings = result.UnmatchedTokens;
            if (result.GetValue(insecure))
            {
                settings = settings.Append(HostOptionsReader.InsecureFlag);
            }

            if (result.GetValue(join) is { Length: > 0 } members)
            {
                settings = settings.Append($"--{HostOptionsReader.JoinKey}={string.Join(',', members)}");
            }

            if (replaced(result) is { } gone)
            {
                settings = settings.Append($"--{HostOptionsReader.ReplaceKey}={gone}");
            }

            var arguments = new NodeArguments(result.GetValue(config), [.. settings], result.GetValue(withParent))
            {
                Number = result.GetValue(number),
            };
            JournalWriter.Install();
            return NodeHost.RunAsync(arguments, StartConsoleAsync, (nodes, stop) => MachineSupervisor.RunAsync(arguments, nodes, stop));
        });
        return command;
    }

    private static async Task<IAsyncDisposable> StartConsoleAsync(ConsolePlace place, TimeProvider time, ILoggerFactory logging, CancellationToken cancellationToken)
    {
        var cluster = new ConsoleCluster([new ConsoleNode("this node", place.Cql, place.Admin) { DataDirectory = place.DataDirectory }])
        {
            NeedsLogin = place.NeedsLogin,
            Secured = place.Secured,
            IsDeployed = true,
        };
        return await ConsoleServer.StartAsync(place.Address, cluster, time, logging, lab: null, cancellationToken, place.Https);
    }
}
