using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads.Mixed;

namespace Coterie.Simulator.Runs;

/// <summary>
/// One of two or three distant regions is cut off or lost, while clients in every region send every kind of request. The promise of
/// docs/guide/regions.md must hold while that lasts, and the region must catch up by itself afterwards.
/// </summary>
public sealed record RegionRun : ClusterRun
{
    private static readonly int[][] Layouts = [[3, 3, 1], [3, 3], [2, 2, 1], [3, 2, 2]];

    /// <summary>
    /// How long the cluster runs without a fault: long enough for the voters to be spread over the regions, and for tiebreakers to
    /// hand over their Raft leadership.
    /// </summary>
    private static readonly TimeSpan HealthySpan = TimeSpan.FromSeconds(8);

    public RegionRun()
    {
        Faults = FaultOptions.None;
        Span = TimeSpan.FromSeconds(25);
    }

    protected override ClusterRun For(ulong seed) =>
        this with { Cluster = Cluster.InRegions(Layouts[(int)((seed - 1) % (ulong)Layouts.Length)]) };

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var (simulation, random) = (cluster.Simulation, cluster.Simulation.RandomStream("regions"));
        var workload = MixedWorkload.InRegions(cluster);
        workload.Start();
        simulation.RunFor(random.Between(HealthySpan, 2 * HealthySpan));

        var region = cluster.Nodes[random.Next(cluster.Nodes.Count)].Datacenter;
        var away = cluster.Nodes.Where(node => node.Datacenter == region).ToList();
        var checker = new RegionChecker(
            away.ConvertAll(static node => node.Machine.Name), simulation.Now, simulation.Now + Span, 2 * Cluster.Distance)
        {
            WasLost = random.Chance(0.3),
            HasMajority = 2 * away.Count < cluster.Nodes.Count,
        };
        var fault = $"{(checker.WasLost ? "lost" : "cut off")} {region} of {string.Join('+', Cluster.DatacenterSizes)} nodes";
        faults.Note(fault);
        cluster.Probes.Hit(checker.WasLost ? "region lost" : "region cut off");
        simulation.Network.CutOff(region);
        var crashed = checker.WasLost ? away : [];
        crashed.ForEach(static node => node.Crash(silent: true));

        workload.ChangesSchema = true;
        simulation.RunFor(Span);
        simulation.Network.HealAll();
        crashed.ForEach(static node => node.Start());
        faults.Note($"mended {region}");
        simulation.RunFor(RegionChecker.RecoveryTime + TimeSpan.FromSeconds(4));

        List<string> violations = [.. workload.StopAndCheck(), .. checker.Check(workload.Requests)];
        report.Succeeded = workload.Requests.Count(static request => request.End == RequestEnd.Succeeded);
        report.Failed = workload.Requests.Count - report.Succeeded;
        report.Wrong = violations.Count == 0 ? null : $"{fault}, from {checker.Began} for {Span}\n{string.Join('\n', violations)}";
    }
}
