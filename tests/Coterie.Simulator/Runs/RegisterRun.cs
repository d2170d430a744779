using System.Net;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Clients write and read registers under faults. After healing, the history and the replicas are checked.</summary>
public sealed record RegisterRun : WorkloadRun
{
    public RegisterWorkloadOptions Workload { get; init; } = new();

    public RegisterRule Rule { get; init; } = RegisterRule.Begin;

    public Replication Replication { get; init; } = Replication.Three;

    public string ReadRepair { get; init; } = "BLOCKING";

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new RegisterWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateTable(Replication, ReadRepair, TimeSpan.FromSeconds(30));
        workload.Start();
        var bounds = new StalenessWatch(cluster, workload, Workload);
        return new(() => workload.Stop(TimeSpan.FromSeconds(30)), report => Check(cluster, workload, bounds, report));
    }

    private void Check(SimulatedCluster cluster, RegisterWorkload workload, StalenessWatch bounds, RunReport report)
    {
        if (Workload.WriteConsistency == RegisterWorkloadOptions.Any && !cluster.AwaitDrained(HealLimit))
        {
            report.Wrong = $"hints still wait {HealLimit} after everything was healed";
            return;
        }

        workload.ReadBack(RegisterWorkloadOptions.All, HealLimit);
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        report.Wrong = workload.Check(Rule) ?? bounds.Stop();

        // Only blocking read repair is complete by the time that the read returns.
        if (report.Wrong is null && ReadRepair == "BLOCKING")
        {
            report.Wrong = cluster.Divergence(Workload.Keyspace);
        }
    }
}
