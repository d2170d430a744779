using Coterie.Cluster.Formats;
using Coterie.Model.Formats;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// A rolling upgrade from the previous version under client load and faults, with some temporary rollbacks. The cluster's format level must
/// rise automatically once all nodes support the next level.
/// </summary>
public sealed record UpgradeRun : ClusterRun
{
    private static readonly TimeSpan RaiseAfter = TimeSpan.FromSeconds(10);

    public UpgradeRun()
    {
        Cluster = new()
        {
            Program = FormatLevel.Newest.LeastWritten,
            Configure = static options => Hurried.Repair(options) with { Formats = new FormatOptions { RaiseAfter = RaiseAfter } },
        };
        Faults = new() { ClockStep = 0, FreezeClock = 0, Repair = 16 };
        Span = TimeSpan.FromSeconds(5);
        HealLimit = TimeSpan.FromSeconds(60);
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var random = cluster.Simulation.RandomStream("upgrade");
        var workload = new RegisterWorkload(cluster.Simulation, cluster.CqlAddresses, new());
        workload.CreateTable(Replication.Three, "BLOCKING", TimeSpan.FromSeconds(30));
        workload.Start();
        var order = cluster.Nodes.ToArray();
        random.Shuffle(order);
        foreach (var node in order)
        {
            Restart(node, FormatLevel.Newest);
            faults.RunFor(Span);
            if (node != order[^1] && random.Chance(0.3))
            {
                // While any node runs the old version the level cannot rise, so a rollback is possible.
                Restart(node, FormatLevel.Newest.LeastWritten);
                faults.RunFor(Span);
                Restart(node, FormatLevel.Newest);
                cluster.Probes.Hit("went back to the program before");
            }
        }

        faults.HealAll();
        if (!cluster.Simulation.RunUntil(() => cluster.Nodes.All(static node => node.Node?.Metadata.FormatLevel == FormatLevel.Newest), HealLimit))
        {
            report.Wrong = $"the format level has not risen {HealLimit} after all nodes can read the next";
            return;
        }

        faults.RunFor(Span * 2);
        faults.HealAll();
        workload.Stop(TimeSpan.FromSeconds(30));
        cluster.AwaitServing(HealLimit);
        workload.ReadBack(RegisterWorkloadOptions.All, HealLimit);
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        report.Wrong = workload.Check(RegisterRule.Full)
            ?? cluster.Divergence(Replication.Three.Copies)
            ?? (cluster.Nodes.All(static node => node.Engine!.Format == FormatLevel.Newest) ? null : "a store is not of the level that its node writes");
    }

    private static void Restart(SimulatedNode node, FormatLevel program)
    {
        node.Kill();
        node.Program = program;
        node.Start();
    }
}
