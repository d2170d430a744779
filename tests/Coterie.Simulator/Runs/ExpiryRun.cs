using System.Net;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Items expire under faults. A minute after healing, exactly those whose TTL was extended must remain.</summary>
public sealed record ExpiryRun : WorkloadRun
{
    public ExpiryRun() => Cluster = new() { Configure = Hurried.Members };

    public TableMode Mode { get; init; }

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var (workload, stoppedAt) = (new ExpiryWorkload(cluster, Mode), TimeSpan.Zero);
        workload.Start(TimeSpan.FromSeconds(30));
        return new(Stop, Check);

        void Stop()
        {
            stoppedAt = cluster.Simulation.Now;
            workload.Clients.Stop(TimeSpan.FromSeconds(30));
        }

        void Check(RunReport report)
        {
            // The swarm may take all replicas away after the clients have stopped. No item can be removed then.
            var end = cluster.Nodes.Select(static node => node.StartedAt).Append(stoppedAt).Max() + TimeSpan.FromMinutes(1);
            cluster.Simulation.RunFor(end > cluster.Simulation.Now ? end - cluster.Simulation.Now : TimeSpan.Zero);
            report.Wrong = workload.Check(HealLimit);
            (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        }
    }
}
