using System.Text.Json;
using Coterie.Raft;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads.Mixed;

namespace Coterie.Simulator.Runs;

/// <summary>One machine has one lasting fault while every kind of request runs. It must do no more harm than a dead node.</summary>
public sealed record SickNodeRun : ClusterRun
{
    /// <summary>The least time for which requests run before the fault, and again after the recovery from it.</summary>
    private static readonly TimeSpan HealthySpan = TimeSpan.FromSeconds(4);

    public SickNodeRun()
    {
        Cluster = new() { Configure = Hurried.Sweeps };
        Faults = FaultOptions.None with { ColdChance = 0.1 };
        Span = TimeSpan.FromSeconds(25);
    }

    /// <summary>
    /// The runs with a random sickness and with each single one, on three and five nodes, and on three machines of three.
    /// </summary>
    public static IEnumerable<KeyValuePair<string, ClusterRun>> Catalog =>
        from kind in Enum.GetValues<SicknessKind>().Cast<SicknessKind?>().Prepend(null)
        let name = JsonNamingPolicy.KebabCaseLower.ConvertName($"SickNode{kind}")
        let run = new SickNodeRun { Kind = kind }
        from entry in new Dictionary<string, ClusterRun>
        {
            [name] = run,
            [$"{name}-five-nodes"] = run.WithFiveNodes(),
            [$"{name}-machines"] = run.WithMachines(),
        }
        select entry;

    /// <summary>The sickness. Null chooses it at random.</summary>
    public SicknessKind? Kind { get; init; }

    /// <summary>The clock step, disk delay or longest pause. Null chooses it at random.</summary>
    public TimeSpan? Size { get; init; }

    /// <summary>Chooses the sick node. If null, it is a Raft leader for odd seeds, and any node for even ones.</summary>
    public Func<SimulatedCluster, SimulatedNode>? Victim { get; init; }

    /// <summary>The node that leads the most Raft groups.</summary>
    public static SimulatedNode Leader(SimulatedCluster cluster) =>
        cluster.Nodes.MaxBy(static node => node.Node!.Groups.Count(static member => member.Role == RaftRole.Leader))!;

    public SickNodeRun WithFiveNodes() => this with { Cluster = Cluster with { Nodes = 5 } };

    public SickNodeRun WithMachines() => this with { Cluster = Cluster with { NodesPerMachine = 3 } };

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var (simulation, random) = (cluster.Simulation, cluster.Simulation.RandomStream("sick node"));
        var workload = new MixedWorkload(cluster);
        workload.Start();
        simulation.RunFor(random.Between(HealthySpan, 2 * HealthySpan));

        var anyNode = cluster.Nodes[random.Next(cluster.Nodes.Count)];
        var victim = Victim?.Invoke(cluster) ?? (simulation.Seed % 2 == 1 ? Leader(cluster) : anyNode);
        var kind = Kind ?? (SicknessKind)random.Next(1, Enum.GetValues<SicknessKind>().Length);
        var role = victim == Leader(cluster) ? "leader" : "node";
        var victims = cluster.SharingWith(victim);
        var sickness = new NodeSickness(cluster, victims, kind, Size, simulation.RandomStream("sickness"));
        var checker = new SickNodeChecker(victims.ConvertAll(static node => node.Machine.Name), simulation.Now, simulation.Now + Span);
        var fault = $"{role} {victim.Machine.Name} {sickness.Begin()}";
        faults.Note($"sickened a node: {fault}");
        cluster.Probes.Hit($"sickness: {kind}");
        var diagnosis = new DiagnosisWatch(cluster, victims, sickness.Affected);

        // For three seeds in four, schema changes start only halfway through the fault. A node that cannot store a new epoch stops
        // answering, which would hide the harm of a slow disk.
        workload.ChangesSchema = simulation.Seed % 4 == 0;
        diagnosis.RunFor(Span / 2);
        workload.ChangesSchema = true;
        diagnosis.RunFor(Span / 2);
        sickness.End();
        faults.Note($"mended {victim.Machine.Name}");
        diagnosis.RunFor(SickNodeChecker.RecoveryTime + HealthySpan);
        if (kind is SicknessKind.PacketLoss or SicknessKind.SlowProcessor)
        {
            // These faults come and go at random, so the time that their detection takes has no bound.
            checker = checker with { KnownFrom = diagnosis.KnownFrom ?? checker.Ended };
        }

        List<string> violations = [.. diagnosis.Check(sickness.Cause), .. workload.StopAndCheck(), .. checker.Check(workload.Requests)];
        report.Succeeded = workload.Requests.Count(static request => request.End == RequestEnd.Succeeded);
        report.Failed = workload.Requests.Count - report.Succeeded;
        report.Wrong = violations.Count == 0 ? null : $"{fault}, from {checker.Began} for {Span}\n{string.Join('\n', violations)}";
    }
}
