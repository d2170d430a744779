using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// One of three nodes hangs and is replaced. A second hangs while the rest write rows and change the schema. The two hung nodes then resume, cut off
/// from the others: they were once a majority, but must not act as a quorum. Finally the others return.
/// </summary>
public sealed record RemovedNodeRun : ClusterRun
{
    /// <summary>Turns hints off, since they would update the absent node.</summary>
    public RemovedNodeRun()
    {
        HasHints = false;
        Cluster = new() { Configure = Hurried.Members };
        HealLimit = TimeSpan.FromSeconds(60);
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var random = cluster.Simulation.RandomStream("removed node");
        var nodes = cluster.Nodes.ToArray();
        random.Shuffle(nodes);
        var (removed, absent, witness) = (nodes[0], nodes[1], nodes[2]);
        var rows = new WitnessedRows(cluster, by: witness);
        Pause(removed);
        var newcomer = cluster.Join(removed);
        if (!cluster.Simulation.RunUntil(() => newcomer.IsServing, HealLimit))
        {
            report.Wrong = $"nobody has taken the place of {removed.Machine.Name} within {HealLimit}";
            return;
        }

        Pause(absent);
        rows.Change(by: random.Chance(0.5) ? witness : newcomer);
        Pause(witness);
        Pause(newcomer);
        Resume(absent);
        cluster.Simulation.RunFor(random.Between(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10)));

        // Query the removed node before it can learn of its removal.
        cluster.Simulation.Network.After(TimeSpan.FromSeconds(1), () => Resume(removed));
        report.Wrong = rows.FirstOld(removed, mustAnswer: false);
        rows.Ask(random.Chance(0.5) ? removed : absent, new CqlRequest("CREATE TABLE s.undecided (k int PRIMARY KEY)", RegisterWorkloadOptions.One));
        report.Wrong ??= rows.FirstOld(absent, mustAnswer: false);
        if (report.Wrong is null)
        {
            Resume(witness);
            Resume(newcomer);
            report.Wrong = rows.WrongInTheEnd(HealLimit);
        }

        report.Succeeded++;
    }

    private static void Pause(SimulatedNode node) => node.Machine.Process!.Pause();

    private static void Resume(SimulatedNode node) => node.Machine.Process!.Resume();
}
