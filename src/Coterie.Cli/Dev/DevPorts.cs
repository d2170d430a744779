using System.Collections.Immutable;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;
using Coterie.WebConsole;

namespace Coterie.Cli.Dev;

/// <summary>
/// Checks that all ports of a development cluster are free before any node starts, so that a cluster that is already running is reported as
/// such, and not as three nodes that died.
/// </summary>
internal static class DevPorts
{
    /// <summary>Returns a message for each node whose ports are unavailable.</summary>
    public static async Task<List<string>> ProblemsAsync(ImmutableArray<DevNode> plan, CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        foreach (var node in plan)
        {
            (IPEndPoint Address, string Use)[] wanted =
                [(node.Listening(node.Cql), "CQL"), (node.Peer, "node to node"), (node.Admin, "admin")];
            foreach (var same in wanted.Select(port => (Port: port, Problem: PortCheck.ProblemWith(port.Address))).Where(port => port.Problem is not null)
                .GroupBy(port => port.Problem, port => $"{port.Port.Address} ({port.Port.Use})"))
            {
                problems.Add($"{node.Name}: {string.Join(", ", same)}: {await NeighbourAsync(node, cancellationToken) ?? same.Key}");
            }
        }

        return problems;
    }

    /// <summary>Returns why a DynamoDB port is unavailable, or null if all are free. A port clash is common, so it only disables the DynamoDB API.</summary>
    public static string? DynamoProblem(ImmutableArray<DevNode> plan) =>
        plan.Where(static node => node.Dynamo is not null).Select(static node => node.Listening(node.Dynamo!))
            .Select(static address => PortCheck.ProblemWith(address) is { } problem ? $"{address}: {problem}" : null)
            .FirstOrDefault(static problem => problem is not null);

    /// <summary>Returns a CQL port that the cluster needs for something else, or null if there is none.</summary>
    public static int? Clash(ImmutableArray<DevNode> plan)
    {
        var others = DevPlan.WithDynamo(plan).SelectMany(static node => new[] { node.Peer.Port, node.Admin.Port, node.Dynamo!.Port });
        return plan.Select(static node => node.Cql.Port).Intersect(others.Append(ConsoleServer.Port)).Cast<int?>().FirstOrDefault();
    }

    /// <summary>Describes the Coterie node that already listens on the admin address. Returns null if there is none.</summary>
    private static async Task<string?> NeighbourAsync(DevNode node, CancellationToken cancellationToken)
    {
        if (PortCheck.ProblemWith(node.Admin) is null)
        {
            return null;
        }

        using var client = new AdminClient(AdminContact.MaxWait);
        try
        {
            var report = await client.GetAsync(node.Admin, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
            return $"taken by process {report.ProcessId}, a node of another Coterie cluster{(report.Cluster.Length == 0 ? "" : $" ('{report.Cluster}')")}";
        }
        catch (IOException)
        {
            return null;
        }
    }
}
