using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Coterie.Clients.Cql;
using Coterie.Host.Start;
using Coterie.WebConsole;

namespace Coterie.Cli.Dev;

/// <summary><c>coterie dev</c>: a cluster of real processes on this machine.</summary>
internal static class DevCommand
{
    private const int NodesPerDatacenter = 3;
    private const int NodesMax = 50;

    /// <summary>A folder on the image's volume.</summary>
    private const string ContainerData = "/var/lib/coterie/dev";

    public static Command Create()
    {
        var nodes = new Option<int>("--nodes") { Description = "How many nodes (default: 3 for each data centre)", HelpName = "N", CustomParser = WholeNumber };
        var data = new Option<string>("--data") { Description = "Where the nodes keep their data", HelpName = "DIR", DefaultValueFactory = _ => Path.Combine(".coterie", "dev") };
        var fresh = new Option<bool>("--fresh") { Description = "Start with an empty cluster: deletes the data of the nodes in DIR" };
        var datacenters = new Option<int>("--dcs") { Description = "How many data centres", HelpName = "N", DefaultValueFactory = _ => 1, CustomParser = WholeNumber };
        var datacenter = new Option<string?>("--datacenter")
        {
            Description = "The name of the data centre (default: dc1; drivers set up for Apache Cassandra look for datacenter1)",
            HelpName = "NAME",
        };
        var address = new Option<string>("--address")
        {
            Description = "The first node's address, in 127.0.0.0/8; the other nodes get the next ones",
            HelpName = "ADDRESS",
            DefaultValueFactory = _ => "127.0.0.1",
        };
        var oneAddress = new Option<bool>("--one-address") { Description = "Put all nodes on one address, with ports 9042, 9043, ..." };
        var restart = new Option<bool>("--restart") { Description = "Restart a node when it dies" };
        var noConsole = new Option<bool>("--no-console") { Description = $"Do not start the console, which runs at the first node's address, port {ConsoleServer.Port}" };
        var auth = new Option<bool>("--auth") { Description = "Require a login, in the console too; the password and an access key are printed at startup" };
        var container = new Option<bool>("--container")
        {
            Description = "For a container's published ports: serve CQL, DynamoDB's API and the console on every interface, without TLS; "
                + $"implies --one-address, and the default DIR is {ContainerData}",
        };
        var cqlPort = new Option<int>("--cql-port")
        {
            Description = "The first node's CQL port",
            HelpName = "PORT",
            DefaultValueFactory = _ => DevPlan.CqlPort,
            CustomParser = WholeNumber,
        };
        var withParent = new Option<bool>("--exit-with-parent") { Description = "Stop when standard input ends", Hidden = true };
        var command = new Command("dev", "Run a cluster of several processes on this machine")
        {
            nodes, data, fresh, datacenters, datacenter, address, oneAddress, cqlPort, container, restart, noConsole, auth, withParent,
        };
        command.SetAction((result, cancellationToken) =>
        {
            var centres = result.GetValue(datacenters);
            var inContainer = result.GetValue(container);
            var directory = inContainer && result.GetResult(data) is null or { Implicit: true } ? ContainerData : result.GetValue(data)!;
            return RunAsync(new Settings(
                result.GetResult(nodes) is null ? NodesPerDatacenter * centres : result.GetValue(nodes),
                centres,
                result.GetValue(datacenter),
                Path.GetFullPath(directory),
                result.GetValue(address)!,
                result.GetValue(fresh),
                result.GetValue(oneAddress) || inContainer,
                result.GetValue(restart),
                !result.GetValue(noConsole),
                result.GetValue(auth),
                result.GetValue(withParent),
                result.GetValue(cqlPort),
                inContainer), cancellationToken);
        });
        return command;
    }

    private static int WholeNumber(ArgumentResult argument)
    {
        var text = argument.Tokens[^1].Value;
        if (!int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            argument.AddError($"'{text}' is not a whole number");
        }

        return number;
    }

    private static async Task<int> RunAsync(Settings settings, CancellationToken cancellationToken)
    {
        if (Problem(settings) is { } problem)
        {
            return await RefuseAsync(problem);
        }

        var oneAddress = settings.OneAddress;
        var first = IPAddress.Parse(settings.Address);
        if (!oneAddress && settings.Nodes > 1 && DevPlan.Following(first, 1) is var second && !CanBind(second))
        {
            Console.WriteLine($"{second} cannot be bound here: all nodes will use {first}, each with its own ports (--one-address)");
            oneAddress = true;
        }

        var name = settings.Datacenter ?? (settings.Fresh || settings.Datacenters > 1 ? null : DevDirectory.DatacenterOf(settings.Directory));
        var members = settings.Fresh ? [] : DevDirectory.Members(settings.Directory);
        var count = Math.Max(settings.Nodes, members.LastOrDefault());
        var cqlPortMax = IPEndPoint.MaxPort - (oneAddress ? count - 1 : 0);
        if (settings.CqlPort < 1 || settings.CqlPort > cqlPortMax)
        {
            return await RefuseAsync($"--cql-port must be from 1 to {cqlPortMax}");
        }

        var plan = DevPlan.Create(count, settings.Datacenters, name, first, oneAddress, settings.Directory, settings.CqlPort);
        if (settings.CqlPort != DevPlan.CqlPort && DevPorts.Clash(plan) is { } clash)
        {
            return await RefuseAsync($"--cql-port {settings.CqlPort}: the cluster needs port {clash} for something else");
        }

        plan = [.. plan.Select(node => node with { IsPublished = settings.Container })];
        plan = members.IsEmpty ? plan : plan.RemoveAll(node => !members.Contains(node.Index));
        var taken = await DevPorts.ProblemsAsync(plan, cancellationToken);
        if (taken.Count > 0)
        {
            taken.ForEach(problem => Console.Error.WriteLine($"coterie: {problem}"));
            Console.Error.WriteLine("coterie: stop what is running there, or start elsewhere: coterie dev --address 127.0.1.1 --data DIR");
            return ExitCodes.Configuration;
        }

        if (DevPorts.DynamoProblem(DevPlan.WithDynamo(plan)) is { } obstacle)
        {
            Console.WriteLine($"starting without DynamoDB's API ({obstacle})");
        }
        else
        {
            plan = DevPlan.WithDynamo(plan);
            Console.WriteLine($"DynamoDB's API will be at http://{plan[0].Dynamo}{(plan.Length > 1 ? " and at the other nodes" : "")}");
        }

        CqlCredentials? credentials = null;
        try
        {
            DevDirectory.EnsureUnused(settings.Directory);
            if (settings.Fresh)
            {
                DevDirectory.Clear(settings.Directory);
            }

            string? roleFile = null;
            string? keyFile = null;
            if (settings.Auth)
            {
                (credentials, roleFile) = DevDirectory.FirstRole(settings.Directory);
                keyFile = DevDirectory.EnsureKeyFile(settings.Directory);
            }

            foreach (var node in plan)
            {
                DevDirectory.WriteConfiguration(node, plan, "dev", roleFile, keyFile);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"coterie: {e.Message}");
            return ExitCodes.Configuration;
        }

        if (credentials is not null)
        {
            Console.WriteLine($"clients log in as {credentials.User} with the password {credentials.Password}: coterie cql --user {credentials.User}");
        }

        if (settings.Container)
        {
            var lacking = settings.Auth ? "TLS" : "passwords or TLS";
            Console.WriteLine($"listening on every interface without {lacking} (--container): publish the ports on 127.0.0.1 only");
        }

        using var signals = new StopSignals();
        if (settings.ExitWithParent)
        {
            signals.RequestWhenInputEnds();
        }

        await using var console = new DevConsole(settings.Console ? plan[0].Listening(new IPEndPoint(first, ConsoleServer.Port)) : null);
        await using var supervisor = new DevSupervisor(plan, settings.Restart, credentials, console, Console.Out);
        return await supervisor.RunAsync(signals.Token);
    }

    private static async Task<int> RefuseAsync(string problem)
    {
        await Console.Error.WriteLineAsync($"coterie: {problem}");
        return ExitCodes.Usage;
    }

    private static string? Problem(Settings settings)
    {
        if (settings.Datacenters < 1)
        {
            return "--dcs must be at least 1";
        }

        if (settings.Datacenter is not null && settings.Datacenters > 1)
        {
            return "--datacenter works with one data centre only, but --dcs asks for more";
        }

        if (settings.Datacenter is { } name && !settings.Fresh && !DevDirectory.Started(settings.Directory).IsEmpty && DevDirectory.DatacenterOf(settings.Directory) is { } before && before != name)
        {
            return $"{settings.Directory} holds a cluster in {before}; ask for a new one with --fresh";
        }

        if (settings.Nodes is < 1 or > NodesMax)
        {
            return $"--nodes must be from 1 to {NodesMax}";
        }

        if (settings.Datacenters > settings.Nodes)
        {
            return $"--dcs {settings.Datacenters}: each data centre needs a node, and --nodes is {settings.Nodes}";
        }

        if (!IsLoopback(settings.Address) || !IsLoopback(DevPlan.Following(IPAddress.Parse(settings.Address), settings.Nodes).ToString()))
        {
            return $"--address {settings.Address}: the nodes of a development cluster have addresses in 127.0.0.0/8";
        }

        if (settings.Fresh || DevDirectory.Started(settings.Directory) is not { IsEmpty: false } started)
        {
            return null;
        }

        // Accept the original node count too, so that the command that created the cluster still starts it after nodes have left.
        var members = DevDirectory.Members(settings.Directory).Length;
        return settings.Nodes == started.Length || settings.Nodes == members
            ? null
            : $"{settings.Directory} holds a cluster of {members} nodes; ask for --nodes {members}, or for a new one with --fresh";
    }

    private static bool IsLoopback(string text) =>
        IPAddress.TryParse(text, out var address) && address.AddressFamily == AddressFamily.InterNetwork && IPAddress.IsLoopback(address);

    private static bool CanBind(IPAddress address)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private sealed record Settings(
        int Nodes, int Datacenters, string? Datacenter, string Directory, string Address,
        bool Fresh, bool OneAddress, bool Restart, bool Console, bool Auth, bool ExitWithParent, int CqlPort, bool Container);
}
