using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// A column is repeatedly written, dropped and re-added while nodes crash and restart. No node may return a value from before the drop, or
/// a row that had no other column.
/// </summary>
public sealed record DroppedColumnRun : ClusterRun
{
    private const int Times = 12;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var random = cluster.Simulation.RandomStream("dropped column run");
        var client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        Ask("CREATE KEYSPACE s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        Ask("CREATE TABLE s.t (k int PRIMARY KEY, v int, c text, big map<int, int>)");
        for (var time = 0; time < Times; time++)
        {
            var absent = cluster.Nodes[random.Next(cluster.Nodes.Count)];
            if (random.Chance(0.5))
            {
                absent.Crash(silent: random.Chance(0.5));
            }

            Ask($"INSERT INTO s.t (k, v) VALUES (1, {time})");
            Ask($"UPDATE s.t SET c = 'old{time}' WHERE k = 1");
            Ask($"UPDATE s.t SET c = 'old{time}' WHERE k = 2");
            Ask("ALTER TABLE s.t DROP c");
            Ask("ALTER TABLE s.t ADD c text");
            if (absent.Machine.Process is null)
            {
                absent.Start();
            }

            cluster.AwaitServing(Limit);
            if (!cluster.AwaitPaxos(Limit))
            {
                report.Wrong = $"no agreement on the schema: {cluster.DescribeMetadata()}";
                return;
            }

            foreach (var node in cluster.Nodes)
            {
                var rows = Ask("SELECT k, c FROM s.t", node).Rows;
                if (rows.Count != 1 || rows[0][1] is not null)
                {
                    var values = rows.Select(static row => $"{Convert.ToHexString(row[0]!)}: {(row[1] is { } value ? Convert.ToHexString(value) : "null")}");
                    report.Wrong = $"{node.Machine.Name} answers {string.Join(", ", values)} after c was dropped and added";
                    return;
                }
            }

            report.Succeeded++;
        }

        CqlAnswer Ask(string statement, SimulatedNode? node = null)
        {
            var answer = cluster.Simulation.Insist(client, node is null ? cluster.CqlAddresses : [node.Cql], new CqlRequest(statement, RegisterWorkloadOptions.Quorum), Limit);
            var isRepeated = answer.Text.Contains("already exists", StringComparison.Ordinal) || answer.Text.Contains("was not found", StringComparison.Ordinal);
            return answer.Outcome == CqlOutcome.Ok || isRepeated ? answer : throw new SimulationViolationException($"{statement}: {answer.Text}");
        }
    }
}
