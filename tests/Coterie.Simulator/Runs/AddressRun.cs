using System.Net;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Members with host names restart at each other's addresses while DNS lags, lose their disks, and are replaced while they still
/// run. Each name must keep its identity, and the clients' registers must keep their consistency guarantee.
/// </summary>
public sealed record AddressRun : ClusterRun
{
    private const int Rounds = 5;

    public AddressRun()
    {
        Cluster = new() { HasNames = true, Configure = Hurried.Repair };
        HealLimit = TimeSpan.FromMinutes(2);
    }

    public static AddressRun FiveNodes { get; } = new() { Cluster = new AddressRun().Cluster with { Nodes = 5 } };

    public static AddressRun Leaders { get; } = new() { Workload = new() { Timestamps = TimestampSource.Leader, ConditionalShare = 0.4 } };

    public RegisterWorkloadOptions Workload { get; init; } = new();

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var simulation = cluster.Simulation;
        var random = simulation.RandomStream("addresses");
        var identities = cluster.Nodes.ToDictionary(static node => node.Name!, static node => node.Node!.Id);
        var contacts = cluster.CqlAddresses.ToList();
        var workload = new RegisterWorkload(simulation, contacts, Workload with { ThinkTime = TimeSpan.FromMilliseconds(200) });
        workload.CreateTable(Replication.Three, "BLOCKING", HealLimit);
        workload.Start();
        for (var round = 1; round <= Rounds && report.Wrong is null; round++)
        {
            simulation.RunFor(TimeSpan.FromSeconds(2));
            simulation.Network.Dns.Lag = random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(20));
            if (random.Chance(0.3))
            {
                ReplaceRunningNode(cluster, random, contacts);
            }
            else
            {
                Shuffle(cluster, random, unused: new IPAddress([10, 0, 3, (byte)round]));
            }

            foreach (var (index, node) in cluster.Nodes.Index())
            {
                contacts[index] = node.Cql;
            }

            Await(cluster, "all nodes recover", () => cluster.Nodes.All(static node => node.IsWhole));
            report.Wrong = cluster.AwaitPaxos(HealLimit) ? WrongRecord(cluster, identities) : cluster.DescribeMetadata();
        }

        workload.Stop(HealLimit);
        workload.WriteAll(HealLimit);
        workload.ReadBack(RegisterWorkloadOptions.Quorum, HealLimit);
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        report.Wrong ??= workload.Check(Workload.Timestamps == TimestampSource.Leader ? RegisterRule.Full : RegisterRule.Begin);
    }

    /// <summary>Some nodes restart, each at the address of one of them or at the unused one. One of them may lose its disk.</summary>
    private static void Shuffle(SimulatedCluster cluster, SeededRandom random, IPAddress unused)
    {
        var nodes = cluster.Nodes.ToArray();
        random.Shuffle(nodes);
        nodes = nodes[..random.Next(2, nodes.Length + 1)];
        IPAddress[] addresses = [.. nodes.Select(static node => node.Machine.Address), unused];
        random.Shuffle(addresses);
        var emptied = random.Chance(0.5) ? nodes[random.Next(nodes.Length)] : null;
        emptied?.LoseStore();
        foreach (var node in nodes.Where(node => node != emptied))
        {
            node.Crash(silent: random.Chance(0.5));
        }

        foreach (var (node, address) in nodes.Zip(addresses))
        {
            var takesAnother = !address.Equals(node.Machine.Address) && !address.Equals(unused);
            cluster.Probes.Hit($"{(node == emptied ? "empty node" : "member")} at another member's address", takesAnother ? 1 : 0);
            node.Machine.Address = address;
            node.Start();
            cluster.Simulation.RunFor(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
        }
    }

    /// <summary>A node is cut off and replaced by an empty one. Clients use both, and the cut heals at any point.</summary>
    private void ReplaceRunningNode(SimulatedCluster cluster, SeededRandom random, List<IPEndPoint> contacts)
    {
        var (simulation, place) = (cluster.Simulation, random.Next(cluster.Nodes.Count));
        var old = cluster.Nodes[place];
        var replacement = cluster.StartNamesake(old);
        contacts[(place + 1) % contacts.Count] = replacement.Cql;
        foreach (var node in cluster.Nodes)
        {
            simulation.Network.CutBothWays(old.Machine.Address, node.Machine.Address);
        }

        simulation.RunFor(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(25)));
        simulation.Network.HealAll();
        simulation.RunFor(TimeSpan.FromSeconds(10));
        Await(cluster, "one of two nodes with one name stops serving", () => !old.IsServing || !replacement.IsServing);
        cluster.Probes.Hit(old.IsServing ? "replacement waited for the old node" : "old node stopped beside its replacement");
        old.Crash(silent: true);
    }

    private void Await(SimulatedCluster cluster, string expected, Func<bool> condition)
    {
        if (!cluster.Simulation.RunUntil(condition, HealLimit))
        {
            throw new SimulationViolationException($"expected that {expected} within {HealLimit}\n{cluster.DescribeRing()}");
        }
    }

    private static string? WrongRecord(SimulatedCluster cluster, Dictionary<MemberName, NodeId> identities)
    {
        var members = cluster.Newest.Nodes;
        var expected = cluster.Nodes.Select(node => (identities[node.Name!], node.Name, node.Peer)).ToHashSet();
        return expected.SetEquals(members.Values.Select(static member => (member.Id, member.Name, member.PeerAddress)))
            ? null
            : $"the members are {string.Join(", ", members.Values)}, not {string.Join(", ", expected)}";
    }
}
