using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Three of five voters vanish while clients change the schema. Operators force takeovers through random survivors, concurrently and
/// repeatedly, while those crash and restart. One cluster must remain, with every acknowledged change, and the vanished nodes must learn
/// that they were removed.
/// </summary>
public sealed record TakeOverRun : ClusterRun
{
    private const int Vanish = 3;
    private static readonly TimeSpan OperatorsTimeout = TimeSpan.FromMinutes(3);

    /// <summary>If true, the vanished voters return during the takeover and vanish again. Exactly one cluster must result.</summary>
    public bool TheyReturn { get; init; }

    public TakeOverRun()
    {
        Cluster = new() { Nodes = 6, Configure = Hurried.Members };
        HealLimit = TimeSpan.FromMinutes(2);
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var simulation = cluster.Simulation;
        var random = simulation.RandomStream("take over");
        var workload = new SchemaWorkload(simulation, cluster.CqlAddresses, new SchemaWorkloadOptions { ThinkTime = TimeSpan.FromSeconds(2) });
        workload.CreateKeyspace(TimeSpan.FromSeconds(30));
        workload.Start();
        simulation.RunFor(random.Between(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(6)));
        var voters = cluster.Nodes.Where(node => cluster.Nodes[0].Node!.Metadata.Voters.Contains(node.Peer)).ToArray();
        random.Shuffle(voters);
        var gone = voters[..Vanish];
        foreach (var node in gone)
        {
            node.Crash(silent: true);
            simulation.RunFor(random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(50)));
        }

        report.Wrong = TheyReturn ? Contradict(cluster, random, gone) : TakeOver(cluster, random, gone);
        faults.HealAll();
        workload.Stop(TimeSpan.FromSeconds(40));
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        foreach (var node in cluster.Nodes.Intersect(gone).Where(static node => node.Machine.Process is null).ToList())
        {
            node.Start();
        }

        report.Wrong ??= TheyReturn || simulation.RunUntil(() => !cluster.Nodes.Intersect(gone).Any(), HealLimit) ? Check(cluster, workload) : "a node that was left behind does not find out";
    }

    private static string? TakeOver(SimulatedCluster cluster, SeededRandom random, SimulatedNode[] gone)
    {
        var remaining = cluster.Nodes.Except(gone).ToArray();
        var limit = cluster.Simulation.Now + OperatorsTimeout;
        while (!remaining.Any(node => node.Node is { Metadata: { IsBootstrapped: true } known } && Array.TrueForAll(gone, one => known.MemberAt(one.Peer) is not { } id || known.Ring.Gone.Contains(id))))
        {
            if (cluster.Simulation.Now > limit)
            {
                return $"the remaining members have not taken over within {OperatorsTimeout}: {cluster.DescribeMetadata()}";
            }

            cluster.TakeOver(remaining[random.Next(remaining.Length)], gone);
            cluster.Simulation.RunFor(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(random.Chance(0.5) ? 0.1 : 5)));
            if (random.Chance(0.3))
            {
                var unlucky = remaining[random.Next(remaining.Length)];
                unlucky.Crash(silent: random.Chance(0.5));
                cluster.Probes.Hit("fault: killed while others took over");
                cluster.Simulation.RunFor(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
                unlucky.Start();
            }
            else if (random.Chance(0.4))
            {
                // Isolate one survivor. It must not take over alone, and the others must not take over without it.
                var alone = remaining[random.Next(remaining.Length)];
                Array.ForEach(remaining, node => cluster.Simulation.Network.CutBothWays(alone.Machine.Address, node.Machine.Address));
                cluster.TakeOver(alone, gone);
                cluster.TakeOver(remaining.First(node => node != alone), gone);
                cluster.Simulation.RunFor(TimeSpan.FromSeconds(8));
                cluster.Simulation.Network.HealAll();
            }
        }

        return null;
    }

    private static string? Contradict(SimulatedCluster cluster, SeededRandom random, SimulatedNode[] gone)
    {
        var remaining = cluster.Nodes.Except(gone).ToArray();
        for (var round = 0; round < 12; round++)
        {
            cluster.TakeOver(remaining[random.Next(remaining.Length)], gone);
            cluster.Simulation.RunFor(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(random.Chance(0.7) ? 0.05 : 3)));
            var one = gone[random.Next(gone.Length)];
            if (random.Chance(0.6) || !cluster.Nodes.Contains(one))
            {
                continue;
            }

            if (one.Machine.Process is null)
            {
                cluster.Probes.Hit("fault: back while others took over");
                one.Start();
            }
            else
            {
                one.Crash(silent: true);
            }
        }

        // Give the returned voters time to learn of the takeover, or the others time to learn that they are back.
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        return null;
    }

    private string? Check(SimulatedCluster cluster, SchemaWorkload workload)
    {
        cluster.AwaitServing(HealLimit);
        return cluster.AwaitPaxos(HealLimit)
            ? workload.Check(cluster.Nodes[0].Node!.Metadata)
            : $"the nodes' metadata differ {HealLimit} after the remaining members have taken over: {cluster.DescribeMetadata()}";
    }
}
