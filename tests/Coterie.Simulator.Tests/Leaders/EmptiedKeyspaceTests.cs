using Coterie.Model.Schema;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

public sealed class EmptiedKeyspaceTests
{
    private static readonly SimulatedClusterOptions KeepsNoDrops = new()
    {
        Configure = static node => node with { Drops = new() { KeepFor = TimeSpan.Zero } },
    };

    /// <summary>A node is down, so the change cannot end while there is a table.</summary>
    [Fact]
    public void A_change_of_replication_ends_when_the_last_table_is_discarded() => Script.Run(KeepsNoDrops, static script =>
    {
        var (cluster, down) = (script.Cluster, script.Cluster.Nodes[^1]);
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {new Replication(1)} AND consistency = 'global'",
            "CREATE TABLE k.t (p int PRIMARY KEY)");
        down.Kill();
        script.Must($"ALTER KEYSPACE k WITH replication = {Replication.Three}", "DROP TABLE k.t");
        script.Wait(30);

        down.Start();

        script.Await(() => Keyspace().PendingReplication is null);
        var layout = cluster.Newest.Ring.Leaders!;
        Assert.All(layout.Keyspaces["k"].Select(span => layout.Groups[span.Group]), static group => Assert.Equal(3, group.Nodes.Length));

        KeyspaceSchema Keyspace() => cluster.Newest.Keyspaces["k"];
    });
}
