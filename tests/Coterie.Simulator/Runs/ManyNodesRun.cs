using System.Globalization;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Runs;

/// <summary>
/// A large cluster without client load bootstraps, idles, loses ten nodes and gets them back. Measures the cost of membership per node.
/// Every live node must learn of each change in time and never mark a live node dead.
/// </summary>
public sealed record ManyNodesRun : ClusterRun
{
    private const int Lost = 10;

    /// <summary>The limit for the bytes sent and received per second by the busiest node.</summary>
    private const long BytesPerSecondMax = 50_000;

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    /// <summary>The time within which every live node must detect a kill. The next two limits are for power loss and return.</summary>
    private static readonly TimeSpan KilledMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan VanishedMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BackMax = TimeSpan.FromSeconds(10);

    public ManyNodesRun()
    {
        Cluster = Of(1_000);

        // No random losses: a node whose connections break twice in a row looks killed, which among 1,000 nodes happens within minutes.
        Faults = new() { LossChance = 0 };
    }

    /// <summary>Options for a cluster in three data centres.</summary>
    public static SimulatedClusterOptions Of(int nodes) => new() { Nodes = nodes, Datacenters = 3 };

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var formed = cluster.Simulation.Now;
        Await(cluster, [], BackMax, "form");
        var wrongly = new List<string>();
        var lost = Enumerable.Range(0, Lost).Select(number => cluster.Nodes[(number + 1) * cluster.Nodes.Count / (Lost + 1)]).ToList();
        var ids = cluster.Nodes.ToDictionary(static node => node.Node!.Id);
        foreach (var node in cluster.Nodes.Except(lost))
        {
            node.Node!.Liveness!.Changed += (other, isAlive) =>
            {
                if (!isAlive && ids[other].Machine.Process is not null)
                {
                    wrongly.Add($"{node.Machine.Name} took {ids[other].Machine.Name} for dead at {cluster.Simulation.Now}");
                }
            };
        }

        cluster.Simulation.RunFor(Rest);
        var (bytes, processor) = (cluster.Nodes.Select(Bytes).ToList(), Environment.CpuUsage.TotalTime);
        cluster.Simulation.RunFor(Rest);
        processor = Environment.CpuUsage.TotalTime - processor;
        var most = cluster.Nodes.Select((node, place) => Bytes(node) - bytes[place]).Max() / (long)Rest.TotalSeconds;

        lost.ForEach(static node => node.Crash(silent: false));
        var killed = Await(cluster, lost, KilledMax, "know the killed");
        cluster.Simulation.RunFor(Rest);
        lost.ForEach(static node => node.Start());
        var back = Await(cluster, [], BackMax, "know who is back");
        cluster.Simulation.RunFor(Rest);
        lost.ForEach(static node => node.Crash(silent: true));
        var vanished = Await(cluster, lost, VanishedMax, "know the vanished");
        cluster.Simulation.RunFor(Rest);
        lost.ForEach(static node => node.Start());
        Await(cluster, [], BackMax, "know who is back again");

        report.Succeeded = cluster.Nodes.Count;
        report.Measured = string.Create(
            CultureInfo.InvariantCulture,
            $"{cluster.Nodes.Count} nodes, formed in {formed.TotalSeconds:F1} s: membership costs a node {most:N0} bytes a second, "
            + $"sent and received, and {processor / Rest / cluster.Nodes.Count:P2} of a core, simulator included; all know {Lost} killed "
            + $"after {killed.TotalSeconds:F1} s, back after {back.TotalSeconds:F1} s, vanished after {vanished.TotalSeconds:F1} s");
        report.Wrong = most > BytesPerSecondMax ? $"a node sent and received {most} bytes a second" : wrongly.FirstOrDefault();
    }

    /// <summary>Returns the bytes that the node has sent and received since it started.</summary>
    internal static long Bytes(SimulatedNode node) => node.Node!.Messenger!.Counters is var counters ? counters.BytesSent.Value + counters.BytesReceived.Value : 0;

    /// <summary>Waits until every running node sees the given nodes as dead and all others as alive.</summary>
    private static TimeSpan Await(SimulatedCluster cluster, List<SimulatedNode> dead, TimeSpan limit, string what)
    {
        var addresses = dead.Select(static node => node.Peer).ToHashSet();
        var began = cluster.Simulation.Now;
        var waiting = cluster.Nodes.Except(dead).ToList();
        while (true)
        {
            waiting.RemoveAll(Knows);
            if (waiting.Count == 0)
            {
                return cluster.Simulation.Now - began;
            }

            if (cluster.Simulation.Now - began > limit)
            {
                throw new SimulationViolationException($"{waiting.Count} nodes, {waiting[0].Machine.Name} among them, did not {what} within {limit}");
            }

            cluster.Simulation.RunFor(Step);
        }

        bool Knows(SimulatedNode node) => node.Node is { IsServing: true, Liveness: { } liveness, Metadata: var metadata }
            && metadata.Nodes.Values.All(other => liveness.IsAlive(other.Id) != addresses.Contains(other.PeerAddress));
    }
}
