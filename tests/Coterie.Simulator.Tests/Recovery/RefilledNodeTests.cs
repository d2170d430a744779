using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>A node that has got everything back after the loss of its disk.</summary>
public sealed class RefilledNodeTests
{
    [Fact]
    public void It_serves_a_table_that_was_created_while_it_was_down_without_a_second_refill() => Script.Run(new(), static script =>
    {
        var (other, refilled) = (script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}", "CREATE TABLE k.earlier (p bigint PRIMARY KEY)");
        refilled.MoveStoreAway();
        script.Await(() => refilled.IsWhole);
        script.Wait(1);
        refilled.Kill();
        script.Must("CREATE TABLE k.later (p bigint PRIMARY KEY)", "INSERT INTO k.later (p) VALUES (1)");

        other.Kill();
        refilled.Start();

        Assert.Equal([1], script.Longs("SELECT p FROM k.later"));
    });
}
