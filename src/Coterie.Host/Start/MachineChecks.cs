using System.Net;
using Coterie.Host.Configuration;
using Coterie.Host.Network;

namespace Coterie.Host.Start;

/// <summary>Finds the problems that concern several nodes of a machine. Changes nothing.</summary>
internal static class MachineChecks
{
    private const long MemoryOfNodeMin = 256L << 20;

    /// <summary>Reports the addresses that two nodes would listen on.</summary>
    /// <param name="nodes">The machine's nodes, in order.</param>
    public static void CheckApart(IReadOnlyList<StartTargets> nodes, List<string> problems)
    {
        var all = nodes.SelectMany(static (node, i) => AddressesOf(node).Select(one => (Number: i + 1, one.Key, one.Address))).ToList();
        var clashes =
            from one in all
            from other in all
            where one.Number < other.Number && (one.Address.Covers(other.Address) || other.Address.Covers(one.Address))
            select (one, other);
        problems.AddRange(
            from clash in clashes.DistinctBy(static clash => (clash.one.Key, clash.other.Key))
            select $"{clash.other.Key} of node {clash.other.Number} would be {clash.other.Address}, which is {clash.one.Key} of node "
                + $"{clash.one.Number}: with Nodes {nodes.Count}, keep the ports of these keys at least {nodes.Count} apart");
    }

    /// <summary>
    /// Reports the cluster members on this machine that would no longer be started, because <c>Nodes</c> has been lowered.
    /// </summary>
    public static void CheckNoneForgotten(string first, int nodes, List<string> problems)
    {
        for (var number = MachineSettings.NodesMax; number > nodes; number--)
        {
            if (MachineSettings.DirectoryOf(first, number) is var directory && NodeFiles.IsMember(directory))
            {
                problems.Add($"Nodes is {nodes}, but {directory} belongs to a member: set Nodes to {number} again, and run 'coterie leave' "
                    + "at that node first. If it has been removed from the cluster, delete that directory");
            }
        }
    }

    public static void CheckMemory(int nodes, long memoryBytes, List<string> problems)
    {
        if (nodes > 1 && memoryBytes / nodes < MemoryOfNodeMin)
        {
            problems.Add($"Nodes is {nodes}, which leaves each node {ByteSize.Describe(memoryBytes / nodes)} of memory; "
                + $"a node needs at least {ByteSize.Describe(MemoryOfNodeMin)}");
        }
    }

    /// <summary>The addresses that a node listens on, with their keys.</summary>
    public static IEnumerable<(string Key, IPEndPoint Address)> AddressesOf(StartTargets node)
    {
        (string Key, IPEndPoint? Address)[] all =
        [
            ("Cql:Address", node.CqlAddress), ("Peer:Address", node.PeerAddress), ("Admin:Address", node.AdminAddress),
            ("Admin:Address", node.RemoteAdminAddress), ("Console:Address", node.ConsoleAddress),
            ("Metrics:Address", node.MetricsAddress), ("DynamoDb:Address", node.DynamoAddress),
        ];
        return all.Where(static one => one.Address is not null).Select(static one => (one.Key, one.Address!));
    }
}
