using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Carts;

[Quick]
public sealed class MixedBatchTests
{
    private const string Adding = "INSERT INTO k.cart (line, v) VALUES (00000000-0000-4000-8000-000000000001, 1)";
    private const string Stamped = "INSERT INTO k.s (id, v) VALUES (1, 2)";

    /// <summary>A resend would lift the insert's timestamp above that of every deletion.</summary>
    [Theory]
    [InlineData($"BEGIN BATCH {Adding}; {Stamped} APPLY BATCH")]
    [InlineData($"BEGIN UNLOGGED BATCH {Stamped}; {Adding}; {Stamped} APPLY BATCH")]
    public void A_batch_with_a_server_stamped_table_is_not_resent_with_later_timestamps(string batch) =>
        Script.Run(new SimulatedClusterOptions { Configure = OwnClocks.Follow }, script =>
        {
            script.Must(
                $"CREATE KEYSPACE k WITH replication = {Replication.Three}",
                "CREATE TABLE k.cart (line uuid PRIMARY KEY, v int) WITH conflicts = 'add_wins'",
                "CREATE TABLE k.s (id int PRIMARY KEY, v bigint) WITH timestamps = 'server'");
            script.Cluster.Nodes[0].Machine.Clock.Offset += TimeSpan.FromSeconds(30);
            script.Must("INSERT INTO k.s (id, v) VALUES (1, 1)");

            script.Must(new CqlRequest(batch, RegisterWorkloadOptions.All), node: 1);

            Assert.Equal([1], script.Longs("SELECT writetime(v) FROM k.cart"));

            // The batch lost to the fast clock. Without the add-wins table, the same write is resent and wins.
            Assert.Equal([1], script.Longs("SELECT v FROM k.s"));
            script.Must(new CqlRequest(Stamped, RegisterWorkloadOptions.All), node: 1);
            Assert.Equal([2], script.Longs("SELECT v FROM k.s"));
        });
}
