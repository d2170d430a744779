using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Members;

public sealed class TwoCopiesRemovalTests
{
    private const int Keys = 12;

    /// <summary>A majority of two replicas is both, so the Paxos state must be handed over without one.</summary>
    [Fact]
    public void A_dead_node_is_removed_although_its_ranges_have_conditional_writes() =>
        Script.Run(new() { Nodes = 4, Configure = Hurried.Members }, static script =>
        {
            script.Must($"CREATE KEYSPACE k WITH replication = {new Replication(2)}", "CREATE TABLE k.t (k int PRIMARY KEY, v bigint)");
            script.Must([.. Enumerable.Range(0, Keys).Select(static key => $"INSERT INTO k.t (k, v) VALUES ({key}, 1) IF NOT EXISTS")]);
            var (by, dead) = (script.Cluster.Nodes[0], script.Cluster.Nodes[^1]);
            var id = dead.Node!.Id;
            dead.Crash(silent: true);
            script.Wait(10);

            script.Cluster.GiveUp(dead, isReplaced: false, noticedAfter: TimeSpan.Zero, comesBackAfter: TimeSpan.FromDays(1));
            script.Await(() => !by.LastMetadata.Nodes.ContainsKey(id));

            script.Must([.. Enumerable.Range(0, Keys).Select(static key => $"UPDATE k.t SET v = 2 WHERE k = {key} IF v = 1")]);
            Assert.Equal(Enumerable.Repeat(2L, Keys), script.Longs("SELECT v FROM k.t"));
        });
}
