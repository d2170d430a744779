using Coterie.Model.Formats;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Formats;

/// <summary>One node restarts with a version too new for the cluster's format level. It must not serve or harm the others.</summary>
internal sealed record SkippedLevelRun : ClusterRun
{
    public SkippedLevelRun() => Cluster = new() { Program = FormatLevel.Newest.LeastWritten.LeastWritten };

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var late = cluster.Nodes[0];
        late.Crash(silent: false);
        late.Program = FormatLevel.Newest;
        late.Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(30));
        report.Succeeded++;
        report.Wrong = late.IsServing ? "a node serves in forms that its cluster does not use"
            : cluster.Nodes.Skip(1).All(static node => node.IsServing) ? null
            : "a node that was started with a late program has stopped the others";
    }
}
