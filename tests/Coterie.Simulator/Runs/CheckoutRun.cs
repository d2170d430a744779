using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Devices check out shared carts under faults. Each line is in the cart, was removed, or is in exactly one order.</summary>
public sealed record CheckoutRun : WorkloadRun
{
    public CheckoutMistake Mistake { get; init; }

    public Replication Replication { get; init; } = Replication.Three;

    public string Keyspace { get; init; } = "sim";

    /// <summary>The interval at which all devices act.</summary>
    public TimeSpan Tick { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Whether the faults can lose writes at ONE, which add and remove lines. Only the orders are then checked.</summary>
    public bool LosesDisks { get; init; }

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new CheckoutWorkload(cluster, Keyspace, Tick, Mistake);
        workload.Start(Replication);
        return new(workload.Stop, report =>
        {
            if (!workload.HasOrder)
            {
                // The faults may have left no quorum for conditional writes at any time. The healed cluster must take an order.
                workload.StartDevices();
                cluster.Simulation.RunUntil(() => workload.HasOrder, HealLimit);
                workload.Stop();
            }

            cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
            report.Wrong = workload.Check(LosesDisks);
            (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        });
    }
}
