using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Members;

/// <summary>Where nodes assign the timestamps, a later write wins over copied rows whose timestamps are far ahead.</summary>
public sealed class MovedTimestampTests
{
    private const int Keys = 12;

    /// <summary>A timestamp in the year 9999.</summary>
    private const long FarAhead = 253_370_764_800_000_000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_later_write_wins_after_a_leave_with_one_copy(bool hasMistake) =>
        Script.Run(new() { Tampering = hasMistake ? static _ => UncarriedCeilings.Tampering() : null }, script =>
        {
            var leaving = script.Cluster.Nodes[^1];
            CreateTables(script, copies: 1);
            WriteAhead(script, KeysOn(leaving));
            Assert.True(script.Cluster.Leave(leaving));
            script.Await(() => !script.Cluster.Nodes.Contains(leaving));
            script.RestartAll();

            Assert.Equal(hasMistake, CountLostWrites(script) > 0);
        });

    [Fact]
    public void A_later_write_wins_after_the_replicas_have_lost_their_disks_in_turn() => Script.Run(new(), static script =>
    {
        CreateTables(script, copies: 3);
        WriteAhead(script, Enumerable.Range(0, Keys));
        foreach (var node in script.Cluster.Nodes)
        {
            node.LoseStore();
            node.Start();
            script.Await(() => node.IsWhole);
        }

        Assert.Equal(0, CountLostWrites(script));
    });

    /// <summary>The node accepts writes long before it has compared its rows with any peer.</summary>
    [Fact]
    public void A_node_that_has_lost_its_disk_knows_the_ceilings_before_it_has_the_rows() => Script.Run(new(), static script =>
    {
        var (emptied, peer) = (script.Cluster.Nodes[0], script.Cluster.Nodes[2]);
        CreateTables(script, copies: 3);
        WriteAhead(script, Enumerable.Range(0, Keys));
        emptied.LoseStore();
        emptied.Start();
        script.Await(() => emptied.IsServing);

        Assert.False(emptied.IsWhole);
        Assert.InRange(CeilingOf(script, emptied, "t"), CeilingOf(script, peer, "t"), long.MaxValue);
    });

    /// <summary>A write that the lost disk had acknowledged can reach its second replica seconds later, as this one does.</summary>
    [Fact]
    public void A_node_that_has_lost_its_disk_fetches_the_ceilings_after_earlier_writes_have_ended() => Script.Run(new(), static script =>
    {
        var (coordinator, emptied) = (script.Cluster.Nodes[0], script.Cluster.Nodes[2]);
        CreateTables(script, copies: 3);
        emptied.LoseStore();
        script.Cluster.Simulation.Network.CutBothWays(coordinator.Machine.Address, emptied.Machine.Address);
        emptied.Start();
        script.Wait(6);
        script.Must($"UPDATE k.t USING TIMESTAMP {FarAhead} SET v = 0 WHERE p = 0", "UPDATE k.t SET v = 1 WHERE p = 0 IF v = 0");
        script.Await(() => emptied.Node!.Stamps.AreKnown);

        Assert.InRange(CeilingOf(script, emptied, "t"), FarAhead, long.MaxValue);
    });

    [Fact]
    public void A_ceiling_far_ahead_stays_with_its_table() => Script.Run(new(), static script =>
    {
        CreateTables(script, copies: 3);
        WriteAhead(script, Enumerable.Range(0, Keys));
        script.Must("INSERT INTO k.other (p, v) VALUES (0, 0)");
        script.RestartAll();
        var joined = script.Cluster.Join();
        script.Await(() => joined.IsServing);

        Assert.InRange(CeilingOf(script, joined, "t"), FarAhead, long.MaxValue);
        var soon = script.Now.AddMinutes(1).ToUnixTimeMilliseconds() * 1_000;
        Assert.All(script.Cluster.Nodes, node => Assert.InRange(CeilingOf(script, node, "other"), 0, soon));
    });

    private static void CreateTables(Script script, int copies)
    {
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {new Replication(copies)}",
            "CREATE TABLE k.t (p bigint PRIMARY KEY, v bigint) WITH timestamps = 'server'",
            "CREATE TABLE k.other (p bigint PRIMARY KEY, v bigint) WITH timestamps = 'server'");
        Assert.True(script.Cluster.AwaitPaxos(Script.Limit));
    }

    /// <summary>Gives the rows a node-assigned timestamp that is far ahead: a conditional write inherits it from a client's.</summary>
    private static void WriteAhead(Script script, IEnumerable<int> keys)
    {
        foreach (var key in keys)
        {
            script.Must(new CqlRequest($"UPDATE k.t USING TIMESTAMP {FarAhead} SET v = 0 WHERE p = {key}", All));
            script.Must(new CqlRequest($"UPDATE k.t SET v = 1 WHERE p = {key} IF v = 0", All));
        }
    }

    private static int CountLostWrites(Script script)
    {
        script.Must([.. Enumerable.Range(0, Keys).Select(static key => $"UPDATE k.t SET v = 2 WHERE p = {key}")]);
        return script.Longs("SELECT v FROM k.t").Count(static value => value != 2);
    }

    private static IEnumerable<int> KeysOn(SimulatedNode node) => Enumerable.Range(0, Keys).Where(key =>
        node.Node!.Maps!.For("k")!.Lookup(Model.Keys.Partitioner.TokenOf([0, 0, 0, 0, 0, 0, 0, (byte)key])).Contains(node.Node.Id));

    private static long CeilingOf(Script script, SimulatedNode node, string table) =>
        node.Node!.Stamps.GreatestOf(script.Cluster.Newest.Table("k", table)!.StorageId).Microseconds;
}
