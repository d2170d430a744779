using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// One node repeatedly goes down and returns while clients write through the others, which lose power once all hints are durable. After all
/// nodes restart, the replicas must become byte-for-byte equal without any read.
/// </summary>
public sealed record HintRun : ClusterRun
{
    private static readonly TimeSpan HandOffLimit = TimeSpan.FromSeconds(90);

    /// <summary>Writes at ANY with one replica, which is often the node that is down, so a hint is the only copy.</summary>
    public static HintRun Any { get; } = new()
    {
        Replication = new(1),
        HoldersFailEarly = true,
        Workload = new() { PartitionsPerBatchMin = 1, PartitionsPerBatchMax = 1, Level = RegisterWorkloadOptions.Any },
    };

    public BatchWorkloadOptions Workload { get; init; } = new()
    {
        PartitionsPerBatchMin = 1, PartitionsPerBatchMax = 1, Level = RegisterWorkloadOptions.One,
    };

    public Replication Replication { get; init; } = Replication.Three;

    /// <summary>Whether hint holders also lose power during the writes. If so, only acknowledged writes must survive.</summary>
    public bool HoldersFailEarly { get; init; }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var random = cluster.Simulation.RandomStream("hint run");
        var victim = cluster.Nodes[^1];
        var others = cluster.Nodes.Where(node => node != victim).ToList();
        var workload = new BatchWorkload(cluster.Simulation, [.. others.Select(static node => node.Cql)], Workload);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        if (!cluster.AwaitPaxos(TimeSpan.FromSeconds(30)))
        {
            report.Wrong = $"no agreement on the schema: {cluster.DescribeMetadata()}";
            return;
        }

        workload.Start();
        var end = cluster.Simulation.NowTicks + Span.Ticks;
        while (cluster.Simulation.NowTicks < end)
        {
            Trouble(cluster, random, victim, others);
        }

        if (victim.Machine.Process is not null)
        {
            victim.Crash(silent: true);
        }

        cluster.Simulation.RunFor(TimeSpan.FromSeconds(3));
        workload.Stop(TimeSpan.FromSeconds(30));

        // Wait until the last writes to replicas have timed out and their hints are durable.
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        others.ForEach(static node => node.Crash(silent: true));
        others.ForEach(static node => node.Start());
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(2));
        victim.Start();
        cluster.AwaitServing(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        report.Wrong = !cluster.AwaitHandedOff(HandOffLimit) ? $"hints still wait {HandOffLimit} after everything was healed" : null;
        report.Wrong ??= HoldersFailEarly ? null : cluster.Divergence(Replication.Copies);
        report.Wrong ??= workload.Check(HealLimit);
    }

    /// <summary>Stops, starts or disconnects the victim. With <see cref="HoldersFailEarly"/>, may power-cycle a hint holder.</summary>
    private void Trouble(SimulatedCluster cluster, SeededRandom random, SimulatedNode victim, List<SimulatedNode> others)
    {
        var other = others[random.Next(others.Count)];
        if (HoldersFailEarly && random.Chance(0.3))
        {
            other.Crash(silent: true);
            cluster.Simulation.RunFor(random.Between(TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(2)));
            other.Start();
        }
        else if (victim.Machine.Process is null)
        {
            victim.Start();
        }
        else if (random.Chance(0.4))
        {
            cluster.Simulation.Network.ResetConnections(other.Machine.Address, victim.Machine.Address);
        }
        else
        {
            victim.Crash(silent: random.Chance(0.5));
        }

        cluster.Simulation.RunFor(random.Between(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(4)));
    }
}
