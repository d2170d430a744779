using Coterie.Model.Deletes;
using Coterie.Model.Rows;
using Coterie.Node;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;
using Coterie.Storage;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Inserts and deletes each row once in a leader-based keyspace, with lost disks and Raft logs so short that members fetch snapshots.
/// Clocks are up to an hour apart, so a fast node sweeps tombstones at once and a slow one keeps them. In the end, every tombstone must be
/// swept.
/// </summary>
public sealed record LeaderDeleteRun : ClusterRun
{
    private static readonly TimeSpan ComparedEvery = TimeSpan.FromSeconds(1);

    /// <summary>The shortest possible grace period.</summary>
    private const int GraceSeconds = 60;

    public LeaderDeleteRun()
    {
        var apart = TimeSpan.FromHours(1);
        Cluster = new() { ClockOffsetMax = apart, Configure = Configure };
        Faults = new() { ClockStepMax = apart, LoseStore = 12, Repair = 20 };
        Span = TimeSpan.FromSeconds(60);
    }

    public Replication Replication { get; init; } = Replication.Three;

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = new TransientRowWorkload(cluster.Simulation, cluster.CqlAddresses, new());
        workload.CreateTable(Replication, GraceSeconds, TimeSpan.FromSeconds(30));
        workload.Start(TimeSpan.FromMilliseconds(50));
        faults.RunFor(Span);
        faults.HealAll();
        workload.Clients.Stop(TimeSpan.FromSeconds(30));
        cluster.AwaitServing(HealLimit);
        workload.InsertAll(HealLimit);

        // Advance every clock so that all tombstones are past their grace period.
        cluster.SetClocks(TimeSpan.FromHours(3));
        report.Wrong = AwaitSwept(cluster);
        workload.ReadBack(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Probes.Hit("deleted rows", workload.Rows.Deletions);
        report.Wrong = workload.Check() ?? report.Wrong;
    }

    private static NodeOptions Configure(NodeOptions options) => OwnClocks.WithAnySkew(options) with
    {
        Groups = options.Groups with { LogBytesMax = 4096, SweepInterval = TimeSpan.FromMilliseconds(500) },
    };

    /// <summary>Waits until no purgeable data remains and the replicas are equal. Returns the violation, or null.</summary>
    private string? AwaitSwept(SimulatedCluster cluster)
    {
        string? wrong = null;
        for (var waited = TimeSpan.Zero; waited < HealLimit * 2; waited += ComparedEvery)
        {
            wrong = Unequal(cluster);
            if (wrong is null)
            {
                return null;
            }

            cluster.Simulation.RunFor(ComparedEvery);
        }

        return wrong;
    }

    private string? Unequal(SimulatedCluster cluster)
    {
        var holders = new SortedDictionary<string, List<string>>(StringComparer.Ordinal);
        foreach (var node in cluster.Nodes)
        {
            using var cursor = node.Engine!.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
            while (cursor.MoveNext())
            {
                var row = $"{Convert.ToHexString(cursor.Key)} {Convert.ToHexString(cursor.Value)}";
                if (RowPurge.OldestPurgeable(cursor.Value) != long.MaxValue)
                {
                    return $"{node.Machine.Name} has not swept {row}";
                }

                if (!HasOnlyRangesFlag(cursor.Value))
                {
                    holders.TryAdd(row, []);
                    holders[row].Add(node.Machine.Name);
                }
            }
        }

        var odd = holders.FirstOrDefault(one => one.Value.Count != cluster.Copies);
        return odd.Key is null ? null : $"replicas differ at {odd.Key}: it is on {string.Join(", ", odd.Value)}";
    }

    /// <summary>True for a header with only the range-tombstone flag, which can outlive a sweep that raced with writes.</summary>
    private static bool HasOnlyRangesFlag(ReadOnlySpan<byte> row)
    {
        var reader = new RowReader(row);
        return reader.HasRanges && reader.RowDeletion.IsNone && !reader.HasMarker && !reader.MoveNext();
    }
}
