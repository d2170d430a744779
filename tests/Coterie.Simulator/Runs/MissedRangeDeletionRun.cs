using System.Globalization;
using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// A range of rows is deleted while one of three nodes is down, and only anti-entropy delivers the tombstone. That node is then read alone
/// and must not return the deleted rows.
/// </summary>
public sealed record MissedRangeDeletionRun : ClusterRun
{
    private const int Partitions = 5;
    private const int Rows = 10;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    public MissedRangeDeletionRun()
    {
        HasHints = false;
        Cluster = new() { Configure = Hurried.Repair };
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        var absent = cluster.Nodes[(int)(cluster.Simulation.Seed % 3)];
        var present = cluster.Nodes.First(node => node != absent);
        Must("CREATE KEYSPACE s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}", present);
        Must("CREATE TABLE s.t (p int, k int, v int, PRIMARY KEY (p, k)) WITH read_repair = 'NONE'", present);
        for (var row = 0; row < Partitions * Rows; row++)
        {
            Must(string.Create(CultureInfo.InvariantCulture, $"INSERT INTO s.t (p, k, v) VALUES ({row / Rows}, {row % Rows}, 1)"), present, RegisterWorkloadOptions.All);
        }

        absent.Crash(silent: false);
        for (var partition = 0; partition < Partitions; partition++)
        {
            Must(string.Create(CultureInfo.InvariantCulture, $"DELETE FROM s.t WHERE p = {partition} AND k >= 2 AND k < 7"), present, RegisterWorkloadOptions.Quorum);
        }

        absent.Start();
        cluster.AwaitServing(HealLimit);
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(1));
        report.Succeeded++;
        foreach (var other in cluster.Nodes.Where(node => node != absent))
        {
            other.Crash(silent: false);
        }

        for (var partition = 0; partition < Partitions; partition++)
        {
            var read = Must(string.Create(CultureInfo.InvariantCulture, $"SELECT k FROM s.t WHERE p = {partition}"), absent);
            if (read.Rows.Count != Rows - 5)
            {
                report.Wrong = $"{absent.Machine.Name} has {read.Rows.Count} rows of partition {partition}, where {Rows} were written and 5 were deleted";
                return;
            }
        }

        CqlAnswer Must(string statement, SimulatedNode node, ushort level = RegisterWorkloadOptions.One)
        {
            var answer = cluster.Simulation.Insist(client, [node.Cql], new CqlRequest(statement, level), Limit);
            return answer.Outcome == CqlOutcome.Ok ? answer : throw new SimulationViolationException($"{statement} at {node.Machine.Name}: {answer.Text}");
        }
    }
}
