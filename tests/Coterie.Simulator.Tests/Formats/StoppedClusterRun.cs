using Coterie.Model.Formats;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Formats;

/// <summary>The cluster restarts with a version that cannot write its format level, so it must raise the level to serve.</summary>
internal sealed record StoppedClusterRun : ClusterRun
{
    public StoppedClusterRun() => Cluster = new() { Program = FormatLevel.Zero };

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Crash(silent: false);
            node.Program = FormatLevel.Newest;
        }

        var first = cluster.Nodes[0];
        first.Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        if (first.IsServing)
        {
            report.Wrong = "a node serves alone, in forms that its cluster has not agreed on";
            return;
        }

        foreach (var node in cluster.Nodes.Skip(1))
        {
            node.Start();
        }

        cluster.AwaitServing(HealLimit);
        report.Succeeded++;
        report.Wrong = cluster.Nodes.All(static node => node.Node!.Metadata.FormatLevel >= FormatLevel.Newest.LeastWritten)
            ? null
            : "a node serves, and its cluster is at a level that it does not write";
    }
}
