using System.Net;
using Coterie.Node;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;
using Coterie.Storage.Writer;

namespace Coterie.Simulator.Runs;

/// <summary>Clients update and read counters under faults. Each read, and a last one at ALL, needs acknowledged ≤ value ≤ acknowledged + unknown.</summary>
public sealed record CounterRun : WorkloadRun
{
    /// <summary>An increment can outlive its client's timeout. Between the two final reads, it would make the replicas differ.</summary>
    private static readonly TimeSpan AbandonedIncrementsEnd = TimeSpan.FromSeconds(3);

    /// <summary>One of three nodes occasionally loses its store, and then counts under a new counting identity.</summary>
    public static CounterRun LostStores { get; } = new()
    {
        Cluster = new() { Configure = Hurried.Repair },
        Faults = new() { LoseStore = 8, ClockStep = 0, FreezeClock = 0, Repair = 16 },
        Workload = new() { Clients = 4, ThinkTime = TimeSpan.FromMilliseconds(150) },
        Span = TimeSpan.FromSeconds(90),
        HealLimit = TimeSpan.FromSeconds(60),
    };

    /// <summary>Writes do not wait for syncs, and machines lose power, but never two within one sync interval.</summary>
    public static CounterRun Unsynced { get; } = new()
    {
        Cluster = new()
        {
            Configure = static options => options with
            {
                Writer = options.Writer with { Sync = SyncMode.Periodic },
                Repair = options.Repair with { Interval = TimeSpan.FromSeconds(1) },
            },
        },
        Faults = new() { Vanish = 8, VanishApart = TimeSpan.FromSeconds(2), Pause = 0, FailSync = 0 },
        HealLimit = TimeSpan.FromSeconds(60),
    };

    /// <summary>Clients retry unanswered increments with the same id. The ids are folded into sums during the run.</summary>
    public static CounterRun Insisting { get; } = new()
    {
        Cluster = new() { Nodes = 5, Configure = static options => Kept(options, TimeSpan.FromSeconds(15)) },
        Faults = new() { ClockStep = 0, FreezeClock = 0 },
        Workload = new() { RetryFor = TimeSpan.FromSeconds(4), RequestTimeout = TimeSpan.FromSeconds(3) },
        Span = TimeSpan.FromSeconds(60),
    };

    /// <summary>Like <see cref="Insisting"/>, but clocks briefly jump an hour ahead.</summary>
    public static CounterRun CorrectedClocks { get; } = Insisting with
    {
        Cluster = Insisting.Cluster with { Configure = static options => OwnClocks.Follow(Insisting.Cluster.Configure(options)) },
        Faults = Insisting.Faults with { ClockAhead = 3 },
    };

    public CounterWorkloadOptions Workload { get; init; } = new();

    public Replication Replication { get; init; } = Replication.Three;

    public static NodeOptions Kept(NodeOptions options, TimeSpan ids) => options with { Coordinator = options.Coordinator with { CounterIdsKept = ids } };

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new CounterWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Clients.Stop(TimeSpan.FromSeconds(30)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, CounterWorkload workload, RunReport report)
    {
        cluster.Simulation.RunFor(AbandonedIncrementsEnd);
        workload.ReadBack(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Wrong = workload.Check();
        if (report.Wrong is null)
        {
            var differences = DifferencesIn(cluster, CounterWorkload.Table, () => workload.ReadBack(HealLimit));
            report.Wrong = workload.Check() ?? differences;
        }
    }
}
