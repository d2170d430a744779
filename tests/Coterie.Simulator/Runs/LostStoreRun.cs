using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Two of three nodes commit writes and a schema change. Then one of them loses its store while the other, the witness, is down. The wiped
/// node and the stale third node are a majority but must not act as a quorum for rows or schema. Then the witness returns.
/// </summary>
public sealed record LostStoreRun : ClusterRun
{
    /// <summary>Turns hints off. They would update the stale third node, and then the witness would not have the only copy of the writes.</summary>
    public LostStoreRun()
    {
        HasHints = false;
        Cluster = new() { Configure = Hurried.Repair };
        HealLimit = TimeSpan.FromSeconds(60);
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var random = cluster.Simulation.RandomStream("lost store");
        var nodes = cluster.Nodes.ToArray();
        random.Shuffle(nodes);
        var (lost, witness, absent) = (nodes[0], nodes[1], nodes[2]);
        var rows = new WitnessedRows(cluster, by: witness);
        absent.Crash(silent: random.Chance(0.5));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        rows.Change(by: random.Chance(0.5) ? witness : lost);

        lost.LoseStore();
        witness.Crash(silent: random.Chance(0.5));
        absent.Start();
        lost.Start();
        if (!cluster.Simulation.RunUntil(() => lost.IsServing && absent.IsServing, HealLimit))
        {
            report.Wrong = $"the two do not serve within {HealLimit}";
            return;
        }

        report.Wrong = WithoutTheWitness(cluster, rows, random, lost, absent);
        if (report.Wrong is null)
        {
            witness.Start();
            report.Wrong = rows.WrongInTheEnd(HealLimit);
        }

        report.Succeeded++;
    }

    private string? WithoutTheWitness(SimulatedCluster cluster, WitnessedRows rows, SeededRandom random, SimulatedNode lost, SimulatedNode absent)
    {
        for (var round = 0; round < 2; round++)
        {
            // Wait long enough for several anti-entropy exchanges between the wiped node and the stale node.
            cluster.Simulation.RunFor(random.Between(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(25)));
            rows.Ask(random.Chance(0.5) ? lost : absent, new CqlRequest($"CREATE TABLE s.undecided{round} (k int PRIMARY KEY)", RegisterWorkloadOptions.One));
            if (rows.FirstOld(random.Chance(0.5) ? lost : absent, mustAnswer: false) is { } wrong)
            {
                return wrong;
            }

            // After this restart, the node knows of its data loss only from what it persisted.
            lost.Crash(silent: random.Chance(0.5));
            lost.Start();
            if (!cluster.Simulation.RunUntil(() => lost.IsServing, HealLimit))
            {
                return $"{lost.Machine.Name} does not serve again within {HealLimit}";
            }
        }

        return rows.FirstOld(lost, mustAnswer: false);
    }
}
