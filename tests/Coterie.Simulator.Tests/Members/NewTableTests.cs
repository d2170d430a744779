using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Members;

public sealed class NewTableTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(50);

    private static readonly SimulatedClusterOptions Options =
        new() { Nodes = 4, Configure = static options => options with { Ring = options.Ring with { CheckInterval = Moment, GatherFor = Moment } } };

    /// <summary>A new table has no stored deletion state. Replicas must not conclude that its state belongs to a tenure too old to be remembered.</summary>
    [Fact]
    public void A_new_table_stays_readable_when_ranges_move_that_have_often_moved() => Script.Run(Options, static script =>
    {
        script.Must("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        for (var round = 0; round < Tenure.BeforeMax; round++)
        {
            script.Must(
                $"CREATE TABLE k.t{round} (p int PRIMARY KEY, v bigint)",
                $"INSERT INTO k.t{round} (p, v) VALUES (1, 1)",
                $"ALTER KEYSPACE k WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {2 + (round % 2)}}}");
            for (var step = 0; step < 50; step++)
            {
                script.Wait(0.1);
                Assert.Equal([1], script.Longs($"SELECT v FROM k.t{round}"));
            }

            Assert.Null(script.Cluster.Nodes[0].Node!.Metadata.Keyspaces["k"].PendingReplication);
        }

        Assert.Equal(0, script.Cluster.Nodes.Sum(static node => node.Node!.Counters.Replica.ReadsIncomplete.Value));
    });
}
