using System.Net;
using Coterie.Model.Time;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;

namespace Coterie.Simulator.Runs;

/// <summary>
/// A run whose workload can also share a cluster with other workloads. The run that combines them then provides
/// the cluster and the faults.
/// </summary>
public abstract record WorkloadRun : ClusterRun
{
    private static readonly TimeSpan HorizonPause = TimeSpan.FromSeconds(7);

    /// <summary>Whether equal replicas reply with equal bytes. With a small limit on scanned entries, their pages may end apart.</summary>
    public bool ExpectsEqualReplies { get; init; } = true;

    /// <summary>Creates the workload's tables and starts its clients.</summary>
    /// <param name="nodes">The CQL addresses that the clients use.</param>
    public abstract StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes);

    protected sealed override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = Start(cluster, NodesOfClients(cluster));
        faults.RunFor(Span);
        faults.HealAll();
        workload.Stop();
        cluster.AwaitServing(HealLimit);
        workload.Check(report);
    }

    /// <summary>Repeats reads at ALL, which have repaired the replicas. Returns a violation if they still find differences.</summary>
    /// <remarks>
    /// A reply omits the tombstones below its replica's horizon. So equal replicas reply differently while a new horizon spreads, and the
    /// reads are then repeated later. So they are while the nodes' own reads of other tables meet differences, which are counted too.
    /// </remarks>
    /// <param name="table">The table that is read, with its keyspace.</param>
    protected string? DifferencesIn(SimulatedCluster cluster, string table, Action reads)
    {
        for (var end = cluster.Simulation.Now + HealLimit; ; cluster.Simulation.RunFor(HorizonPause))
        {
            var (before, horizons) = (cluster.DigestMismatches, HorizonsOf(cluster, table));
            reads();
            var differences = cluster.DigestMismatches - before;
            if (!ExpectsEqualReplies || differences <= 0)
            {
                return null;
            }

            horizons.UnionWith(HorizonsOf(cluster, table));
            var hasOneHorizon = horizons.CountBy(static one => one.Group).All(static group => group.Value == 1);
            if ((hasOneHorizon && !OthersMeetDifferences(cluster)) || cluster.Simulation.Now > end)
            {
                return $"replicas differ after a read at ALL: {differences} reads met a difference";
            }
        }
    }

    /// <summary>The addresses that the clients use if the workload runs alone.</summary>
    protected virtual IReadOnlyList<IPEndPoint> NodesOfClients(SimulatedCluster cluster) => cluster.CqlAddresses;

    private static bool OthersMeetDifferences(SimulatedCluster cluster)
    {
        var before = cluster.DigestMismatches;
        cluster.Simulation.RunFor(HorizonPause);
        return cluster.DigestMismatches > before;
    }

    /// <summary>The horizons that the replicas of each of the table's groups have.</summary>
    private static HashSet<(UInt128 Group, CreationTime Horizon)> HorizonsOf(SimulatedCluster cluster, string table) =>
    [
        .. from node in cluster.Nodes
           let names = table.Split('.')
           from one in node.Node?.Deletes?.Index.StatesOf(cluster.Newest.Table(names[0], names[1])!.StorageId) ?? []
           select (one.Group.Name, one.State.Deletes.Horizon),
    ];
}

/// <param name="Stop">Waits until the clients have finished their current requests.</param>
/// <param name="Check">Reads a healed cluster back, and puts the numbers of requests and any violation into the report.</param>
public sealed record StartedWorkload(Action Stop, Action<RunReport> Check);
