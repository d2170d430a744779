using Coterie.Model.Formats;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Formats;

/// <summary>The format level is raised while a member is down. The member must stop if restarted on its old version, and catch up on a newer one.</summary>
internal sealed record LeftBehindRun : ClusterRun
{
    public LeftBehindRun() => Cluster = new() { Program = FormatLevel.Newest.LeastWritten };

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var away = cluster.Nodes[(int)(cluster.Simulation.Seed % 3)];
        var others = cluster.Nodes.Where(node => node != away).ToList();
        away.Crash(silent: true);
        foreach (var node in others)
        {
            node.Crash(silent: false);
            node.Program = FormatLevel.Newest;
            node.Start();
            cluster.Simulation.RunUntil(() => node.IsServing, HealLimit);
        }

        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        var process = others[0].Machine.Process!;
        if (cluster.Simulation.Run(process, () => others[0].Node!.Formats!.RaiseAsync(withoutAbsent: false, CancellationToken.None), HealLimit) is null)
        {
            report.Wrong = "the level was raised although a member is away and nobody said to go on without it";
            return;
        }

        if (cluster.Simulation.Run(process, () => others[0].Node!.Formats!.RaiseAsync(withoutAbsent: true, CancellationToken.None), HealLimit) is { } problem)
        {
            report.Wrong = problem;
            return;
        }

        away.Start();
        if (!cluster.Simulation.RunUntil(() => away.Refused is not null, HealLimit))
        {
            report.Wrong = $"{away.Machine.Name} runs a program that cannot read what the others write, and goes on";
            return;
        }

        away.Crash(silent: false);
        away.Program = FormatLevel.Newest;
        away.Start();
        cluster.AwaitServing(HealLimit);
        report.Wrong = cluster.AwaitPaxos(HealLimit) && away.Engine!.Format == FormatLevel.Newest
            ? null
            : $"the later program does not catch up: {cluster.DescribeMetadata()}";
        report.Succeeded++;
    }
}
