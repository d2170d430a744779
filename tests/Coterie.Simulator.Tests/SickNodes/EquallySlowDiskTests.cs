using Coterie.Cluster.Health;
using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.SickNodes;

public sealed class EquallySlowDiskTests
{
    [Theory]
    [InlineData(0.4, true)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    public void If_all_disks_are_slow_no_node_refuses_and_the_leader_stays(double syncSeconds, bool hasLoad) => Script.Run(new(), script =>
    {
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {Replication.Three} AND consistency = 'global'",
            "CREATE TABLE k.t (p int PRIMARY KEY)",
            "INSERT INTO k.t (p) VALUES (0)");
        script.Wait(40);
        var (nodes, end) = (script.Cluster.Nodes, script.Now + TimeSpan.FromMinutes(1));
        var term = nodes[0].Node!.Groups[0].Term;
        foreach (var node in nodes)
        {
            node.SlowDisk.SyncDelay = TimeSpan.FromSeconds(syncSeconds);
        }

        for (var key = 1; script.Now < end; key++)
        {
            if (hasLoad)
            {
                var answer = script.AskOnce($"INSERT INTO k.t (p) VALUES ({key})", key % 3);

                // If a sync outlasts the write timeout, a write times out, or gets Overloaded while the clock's ceiling is being stored.
                var isTooSlow = answer.WriteType is not null || answer.Text.StartsWith("1001", StringComparison.Ordinal);
                Assert.True(answer.Outcome == CqlOutcome.Ok || (syncSeconds > 2 && isTooSlow), answer.Text);
            }

            script.Wait(0.1);
            Assert.All(nodes, node => Assert.Equal((Sickness.None, term), (node.Node!.Sickness, node.Node.Groups[0].Term)));
        }
    });
}
