using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Paxos;

/// <summary>Each data centre has its own order at LOCAL_SERIAL, while another one writes a different row of the same partition.</summary>
public sealed class LocalSerialTests
{
    // Indexes of nodes, which are assigned to the two data centres in turn.
    private const int Near1 = 0;
    private const int Near2 = 2;
    private const int Near3 = 4;
    private const int Far = 1;

    private const byte UnknownVerb = byte.MaxValue;

    private static readonly SimulatedClusterOptions TwoDatacenters = new() { Nodes = 6, Datacenters = 2, HintWindow = TimeSpan.Zero };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_far_commit_does_not_undo_a_decided_write(bool hasMistake) => Run(script =>
    {
        DecideOnFirstNodeOnly(script, hasMistake);
        Assert.True(Replace(script, Far, row: 2));

        Assert.Equal(hasMistake, Replace(script, Near2, row: 1));
        Assert.Equal([1], script.Longs("SELECT v FROM k.t WHERE p = 0 AND r = 2", One, Near3));
    });

    [Fact]
    public void A_far_read_at_SERIAL_does_not_undo_a_decided_write() =>
        Run(TwoDatacenters, script =>
        {
            Assert.True(Replace(script, Far, row: 2));
            DecideOnFirstNodeOnly(script);
            Assert.Equal([1], script.Longs("SELECT v FROM k.t WHERE p = 0 AND r = 2", Serial, Far));

            Assert.False(Replace(script, Near2, row: 1));
        });

    [Theory]
    [InlineData(Serial, LocalSerial)]
    [InlineData(LocalSerial, Serial)]
    public void A_condition_sees_a_pending_write_of_the_other_level(ushort first, ushort second) => Run(script =>
    {
        DecideOnFirstNodeOnly(script, level: first);
        Assert.False(Replace(script, Near2, row: 1, level: second));
    });

    [Theory]
    [InlineData(Serial, LocalSerial)]
    [InlineData(LocalSerial, Serial)]
    public void A_partition_changes_its_level_after_its_keyspace_has_gained_or_lost_a_data_centre(ushort first, ushort second) =>
        Run(script =>
        {
            foreach (var (row, far) in new[] { (1, 0), (3, 3), (5, 0) })
            {
                script.Must($"ALTER KEYSPACE k WITH replication = {{'class': 'NetworkTopologyStrategy', 'dc1': 3, 'dc2': {far}}}");
                script.Cluster.AwaitServing(Script.Limit);
                Assert.True(Replace(script, Near1, row, level: first));
                Assert.False(Replace(script, Near2, row, level: second));
                Assert.True(Replace(script, Near2, row + 1, level: second));

                // This replica misses the last commit, and must catch up after the orders are separated or joined.
                script.CutOff(script.Cluster.Nodes[Near3]);
                Assert.True(Replace(script, Near1, row + 10, level: first));
                script.Cluster.Simulation.Network.HealAll();
                Assert.False(Replace(script, Near3, row + 10, level: second));
            }
        });

    [Fact]
    public void A_replica_that_lost_its_disk_recovers_the_order_of_its_own_data_centre() => Run(static script =>
    {
        var emptied = script.Cluster.Nodes[Near2];
        Assert.True(Replace(script, Near1, row: 3));
        Assert.True(Replace(script, Far, row: 2));
        emptied.LoseStore();
        emptied.Start();
        script.Await(() => emptied.IsWhole && !emptied.Node!.RecoversPaxosState);
        script.CutOff(emptied);
        script.Wait(5);

        DecideOnFirstNodeOnly(script);
        script.Cluster.Simulation.Network.HealAll();
        Assert.False(Replace(script, Near2, row: 1));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_move_hands_a_local_order_over_within_its_data_centre(bool wasSerial) => Run(script =>
    {
        var crossed = false;
        foreach (var partition in Enumerable.Range(0, wasSerial ? 8 : 0))
        {
            script.Must(new CqlRequest($"INSERT INTO k.t (p, r) VALUES ({partition}, 9) IF NOT EXISTS", All));
        }

        script.Wait(1);
        Assert.All(Enumerable.Range(0, 8), partition => Assert.True(Replace(script, Far, row: 2, partition)));
        script.Reconnect(target => new FrameTampering((verb, header, body) =>
        {
            crossed |= target.Datacenter == "dc1" && header.Kind == PeerFrameKind.Request
                && verb == Verb.PartitionCommit && Proposal.IsLocalOf(body);
            return (header, body);
        }));

        var (near, far) = (script.Cluster.Join(), script.Cluster.Join());
        script.Await(() => near.IsServing && far.IsServing);

        Assert.False(crossed);
        Assert.True(HasPaxosState(far));
    });

    [Fact]
    public void A_write_that_replicas_finish_reaches_the_other_data_centre() => Run(static script =>
    {
        DecideOnFirstNodeOnly(script);
        script.Await(() => script.Cluster.Nodes[Near2].Node!.PendingProposals!.IsEmpty);
        script.Wait(0.1);

        Assert.Equal([1], script.Longs("SELECT v FROM k.t WHERE p = 0 AND r = 1", LocalQuorum, Far));
    });

    [Fact]
    public void A_replica_without_a_local_majority_answers_reads_despite_a_pending_write() => Run(static script =>
    {
        DecideOnFirstNodeOnly(script);
        script.Cluster.Nodes[Near3].Crash(silent: false);
        script.Wait(5);

        Assert.Equal(CqlOutcome.Ok, script.AskOnce("SELECT v FROM k.t WHERE p = 0 AND r = 1", Near2, RegisterWorkloadOptions.One).Outcome);
    });

    private static void Run(Action<Script> steps) => Run(TwoDatacenters, steps);

    private static void Run(SimulatedClusterOptions cluster, Action<Script> steps) => Script.Run(cluster, script =>
    {
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {new Replication(3, Datacenters: 2)}",
            "CREATE TABLE k.t (p int, r int, v bigint, PRIMARY KEY (p, r))");
        Assert.True(script.Cluster.AwaitPaxos(Script.Limit));
        steps(script);
    });

    /// <summary>Writes row 1 through the first node, whose commit reaches no other replica. That node then crashes.</summary>
    private static void DecideOnFirstNodeOnly(Script script, bool hasMistake = false, ushort level = LocalSerial)
    {
        var losesCommits = true;
        script.Reconnect(target => new FrameTampering((verb, header, body) =>
            losesCommits && header.Kind == PeerFrameKind.Request
            && verb is Verb.PartitionCommit or Verb.PartitionCommitAccepted or Verb.Mutate
                ? (header with { Code = UnknownVerb }, body)
                : hasMistake ? FarCommits.EnterTheLocalOrder(target)(verb, header, body) : (header, body)));
        script.Wait(2);
        Assert.True(Replace(script, Near1, row: 1, level: level));
        script.Wait(0.05);
        script.Cluster.Nodes[Near1].Crash(silent: false);
        losesCommits = false;
    }

    /// <summary>Sets a row that has no value yet, and returns whether that was applied.</summary>
    private static bool Replace(Script script, int node, int row, int partition = 0, ushort level = LocalSerial)
    {
        var request = new CqlRequest($"UPDATE k.t SET v = 1 WHERE p = {partition} AND r = {row} IF v = null", One)
        {
            SerialConsistency = level,
        };
        return script.Must(request, node).Rows[0][0] is [1];
    }

    private static bool HasPaxosState(SimulatedNode node)
    {
        using var cursor = node.Engine!.Scan(StorageArea.Agreements, "s"u8, "t"u8, reverse: false);
        return cursor.MoveNext();
    }
}
