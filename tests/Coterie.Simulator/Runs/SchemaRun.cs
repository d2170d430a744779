using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Clients change the schema through all nodes under faults. Nodes must converge and lose no acknowledged change.</summary>
public sealed record SchemaRun : WorkloadRun
{
    /// <summary>Voters occasionally lose their stores, one at a time.</summary>
    public static SchemaRun LostStores { get; } = new()
    {
        Cluster = new() { Configure = Hurried.Repair },
        Faults = new() { LoseStore = 8, ClockStep = 0, FreezeClock = 0, Repair = 16 },
        Span = TimeSpan.FromSeconds(60),
        HealLimit = TimeSpan.FromSeconds(60),
    };

    /// <summary>The metadata log is so short that any node that was briefly down, even a proposer, needs a snapshot.</summary>
    public static SchemaRun ShortLogs { get; } = new()
    {
        Cluster = new() { Configure = static options => options with { MetadataLog = options.MetadataLog with { EntriesKept = 2 } } },
    };

    public SchemaWorkloadOptions Workload { get; init; } = new();

    /// <summary>Whether a write through another node must succeed right after CREATE TABLE, as it must without faults.</summary>
    public bool WritesAtOnce { get; init; }

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new SchemaWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateKeyspace(TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Stop(TimeSpan.FromSeconds(40)), report =>
        {
            (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
            report.Probes.Hit("name fought for and lost", workload.RacesLost);
            report.Probes.Hit("table not known yet elsewhere", workload.WritesTooEarly);
            report.Wrong = Check(cluster, workload);
        });
    }

    private string? Check(SimulatedCluster cluster, SchemaWorkload workload)
    {
        if (!cluster.AwaitPaxos(HealLimit))
        {
            return $"the nodes' metadata differ {HealLimit} after everything was healed: {cluster.DescribeMetadata()}";
        }

        var agreed = cluster.Nodes[0].Node!.Metadata;
        return workload.Check(agreed)
            ?? workload.WriteToAll(agreed, HealLimit)
            ?? (WritesAtOnce && workload.WritesTooEarly > 0 ? $"{workload.WritesTooEarly} writes came too early for a table just created" : null);
    }
}
