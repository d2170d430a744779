using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Services append events under faults. Versions must have no gaps, each acknowledged event must be stored once, and the projection
/// must agree with the streams.
/// </summary>
public sealed record EventRun : WorkloadRun
{
    public bool IsLeaderBased { get; init; }

    public EventMistake Mistake { get; init; }

    public Replication Replication { get; init; } = Replication.Three;

    public string Keyspace { get; init; } = "sim";

    /// <summary>The interval at which all instances act.</summary>
    public TimeSpan Tick { get; init; } = TimeSpan.FromMilliseconds(250);

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new EventWorkload(cluster, Keyspace, Tick, IsLeaderBased, Mistake);
        workload.Start(Replication);
        return new(workload.Stop, report =>
        {
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
            report.Wrong = workload.Check();
            (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        });
    }
}
