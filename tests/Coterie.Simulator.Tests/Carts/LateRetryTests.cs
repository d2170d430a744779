using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Carts;

/// <summary>Retries the insert of a deleted row, before and after its tombstone is swept.</summary>
public sealed class LateRetryTests
{
    private const int GraceSeconds = 120;

    /// <summary>Enough carts that the fourth node is no replica of some.</summary>
    private const int Carts = 16;

    private const string Tag = "00000000-0000-4000-8000-000000000001";
    private const string Create = "(customer int, line uuid, PRIMARY KEY (customer, line)) WITH gc_grace_seconds =";

    /// <summary>
    /// The retry is made just within the grace period, and waits in a hint for most of another. An ordinary table with the same two
    /// timestamps shows why that is not enough: its tombstone is swept meanwhile, and the row is back.
    /// </summary>
    [Fact]
    public void A_retry_within_the_grace_period_stays_deleted_however_long_its_hint_waits() =>
        Script.Run(new SimulatedClusterOptions { Nodes = 4, Configure = Hurried.Repair }, script =>
        {
            script.Must(
                $"CREATE KEYSPACE k WITH replication = {Replication.Three}",
                $"CREATE TABLE k.cart {Create} {GraceSeconds} AND conflicts = 'add_wins'",
                $"CREATE TABLE k.plain {Create} {GraceSeconds}");
            Insert(All, node: 0);
            for (var customer = 0; customer < Carts; customer++)
            {
                script.Must(new CqlRequest($"DELETE FROM k.cart WHERE customer = {customer} AND line = {Tag}", All));
                script.Must(new CqlRequest($"DELETE FROM k.plain WHERE customer = {customer} AND line = {Tag}", All, Timestamp: 2));
            }

            script.Wait(GraceSeconds - 30);
            script.CutOff(script.Cluster.Nodes[3]);
            script.Wait(20);
            Insert(Any, node: 3);
            script.Wait(GraceSeconds - 20);
            script.Cluster.Simulation.Network.HealAll();
            Assert.True(script.Cluster.AwaitHandedOff(Script.Limit));

            Assert.NotEqual(0, Count("k.plain"));
            Assert.Equal(0, Count("k.cart"));

            // Once the tombstones are gone, a retry is a new add.
            script.Wait(3 * GraceSeconds);
            Assert.Equal(0, Count("k.cart"));
            Insert(All, node: 0);
            Assert.Equal(Carts, Count("k.cart"));

            long Count(string table) => script.Longs($"SELECT count(*) FROM {table}", All)[0];

            void Insert(ushort level, int node)
            {
                for (var customer = 0; customer < Carts; customer++)
                {
                    var row = $"(customer, line) VALUES ({customer}, {Tag})";
                    script.Must(new CqlRequest($"INSERT INTO k.cart {row}", level), node);
                    script.Must(new CqlRequest($"INSERT INTO k.plain {row}", level, Timestamp: 1), node);
                }
            }
        });
}
