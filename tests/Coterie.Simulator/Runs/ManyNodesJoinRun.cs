using System.Globalization;
using Coterie.Cluster.Ring;
using Coterie.Model.Schema;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Runs;

/// <summary>Ten nodes join a large cluster at once. All nodes must soon own even shares, with little network traffic.</summary>
public sealed record ManyNodesJoinRun : ClusterRun
{
    private const int Joining = 10;

    /// <summary>The maximum relative deviation of a node's share from the mean.</summary>
    private const double OffMax = 0.05;

    /// <summary>The limit for the bytes sent and received by the median existing node.</summary>
    private const long UsualBytesMax = 1_500_000;

    /// <summary>The byte limit for the busiest node, which sends the new token assignment to all others.</summary>
    private const long MostBytesMax = 400_000_000;

    private static readonly TimeSpan JoinMax = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    public ManyNodesJoinRun()
    {
        Cluster = ManyNodesRun.Of(1_000) with { Datacenters = 1 };
        Faults = FaultOptions.None;
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var before = cluster.Nodes.ToList();
        var bytes = before.ConvertAll(ManyNodesRun.Bytes);
        var began = cluster.Simulation.Now;
        var joined = Enumerable.Range(0, Joining).Select(_ => cluster.Join()).ToList();
        while (!joined.TrueForAll(static node => node.IsServing) || cluster.Nodes.Any(static node => node.Node!.Metadata.Ring.Change is not null))
        {
            if (cluster.Simulation.Now - began > JoinMax)
            {
                throw new SimulationViolationException($"{joined.Count(static node => !node.IsServing)} nodes have not joined within {JoinMax}");
            }

            cluster.Simulation.RunFor(Step);
        }

        var took = cluster.Simulation.Now - began;
        var costs = before.Select((node, place) => ManyNodesRun.Bytes(node) - bytes[place]).Order().ToList();
        var (usual, most) = (costs[costs.Count / 2], costs[^1]);
        var shares = ReplicaMap.Create(before[0].Node!.Metadata.Nodes.Values, new SimpleStrategy(3), before[0].Datacenter).Ownership();
        var off = shares.Values.Max(share => Math.Abs((share / shares.Values.Average()) - 1));

        report.Succeeded = joined.Count;
        report.Measured = string.Create(
            CultureInfo.InvariantCulture,
            $"{Joining} nodes have joined {before.Count} after {took.TotalSeconds:F1} s, for which half of the nodes sent and received "
            + $"{usual:N0} bytes at most, and one {most:N0}; no share is further than {off:P1} from the mean");
        report.Wrong = shares.Count != cluster.Nodes.Count ? $"{shares.Count} of {cluster.Nodes.Count} nodes have a share"
            : off > OffMax ? $"a share is {off:P1} off the mean"
            : usual > UsualBytesMax ? $"half of the nodes sent and received {usual} bytes and more"
            : most > MostBytesMax ? $"a node sent and received {most} bytes"
            : null;
    }
}
