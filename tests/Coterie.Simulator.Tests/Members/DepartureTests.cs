using Coterie.Model.Keys;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Runs;
using Coterie.Storage;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Members;

/// <summary>A leaving node stays a member until its hints and batches are durable on other nodes.</summary>
public sealed class DepartureTests
{
    private const int Keys = 20;

    // The indexes of two nodes that are each alone in a data centre. The leaving node holds no replicas. The other two nodes
    // share the first data centre.
    private const int Far = 1;
    private const int Leaving = 2;

    private static readonly SimulatedClusterOptions Four = new() { Nodes = 4, Datacenters = 3 };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leaving_node_that_is_down_for_a_while_loses_no_write_at_ANY(bool hasMistake) => Run((script, far, leaving) =>
    {
        if (hasMistake)
        {
            EarlyDeparture.Plant(script.Cluster);
        }

        WriteAtAnyAndGoDown(script, far, leaving);
        leaving.Start();
        AwaitExit(script, leaving);

        Assert.Equal(hasMistake ? 0 : Keys, KeysOnceHealed(script, far, "far").Count);
    });

    [Fact]
    public void Batches_of_a_leaving_coordinator_are_applied_in_full() => Run(static (script, far, leaving) =>
    {
        far.Disk.NoSpace = true;
        Assert.True(script.Cluster.Leave(leaving));
        for (var key = 0; script.Cluster.Nodes.Contains(leaving); key++)
        {
            var batch = $"BEGIN BATCH {Insert("near", key)}; {Insert("far", key)} APPLY BATCH";
            Assert.NotEqual(CqlOutcome.Ok, script.AskOnce(batch, leaving.Cql, One).Outcome);
            script.Wait(0.2);
            Assert.InRange(key, 0, 1_000);
        }

        var applied = KeysOnceHealed(script, far, "near");
        Assert.NotEmpty(applied);
        Assert.Equal(applied, KeysOnceHealed(script, far, "far"));
    });

    [Fact]
    public void A_node_that_cannot_hand_its_hints_over_stays_and_refuses_clients_until_the_leave_is_cancelled() =>
        Run(static (script, far, leaving) =>
        {
            var others = script.Cluster.Nodes.Except([leaving]).ToList();
            WriteAtAnyAndGoDown(script, far, leaving);
            others.ForEach(static node => node.Disk.NoSpace = true);
            leaving.Start();
            script.Wait(30);
            Assert.Contains(leaving, script.Cluster.Nodes);
            Assert.Contains("is leaving", script.AskOnce(Insert("near", 0), leaving.Cql, One).Text, StringComparison.Ordinal);

            script.CutOff(leaving);
            others.ForEach(static node => node.Disk.NoSpace = false);
            Assert.True(script.Cluster.Keep(leaving));
            script.Await(() => script.Cluster.Newest.Ring.Leaving.IsEmpty);
            script.Cluster.Simulation.Network.HealAll();
            script.Cluster.AwaitServing(Script.Limit);
            Assert.Equal(CqlOutcome.Ok, script.AskOnce(Insert("near", 0), leaving.Cql, One).Outcome);
            Assert.Equal(Keys, KeysOnceHealed(script, far, "far").Count);
        });

    [Fact]
    public void A_departing_node_that_is_down_holds_up_no_join_and_can_be_removed() => Run(static (script, far, leaving) =>
    {
        var cluster = script.Cluster;
        WriteAtAnyAndGoDown(script, far, leaving);
        far.Disk.NoSpace = false;

        var joining = cluster.Join();
        script.Await(() => joining.IsServing);
        Assert.NotNull(cluster.Newest.MemberAt(leaving.Peer));

        cluster.GiveUp(leaving, isReplaced: false, noticedAfter: TimeSpan.Zero, comesBackAfter: TimeSpan.FromDays(1));
        script.Await(() => cluster.Newest.MemberAt(leaving.Peer) is null);
    });

    /// <summary>Its peers refuse its messages, so a write or a batch that it took would be lost with it, or torn.</summary>
    [Fact]
    public void A_replaced_node_that_returns_before_its_ranges_have_moved_refuses_clients() => Run(static (script, _, replaced) =>
    {
        var (cluster, id) = (script.Cluster, replaced.Node!.Id);
        replaced.Crash(silent: false);
        cluster.GiveUp(replaced, isReplaced: true, noticedAfter: TimeSpan.Zero, comesBackAfter: TimeSpan.FromSeconds(1));
        script.Await(() => cluster.Newest.Ring.Gone.Contains(id));
        cluster.Nodes[^1].Crash(silent: false);

        script.Await(() => replaced.IsServing);

        Assert.Contains(id, replaced.Node!.Metadata.Ring.Gone);
        Assert.NotNull(replaced.Node.Status.Refusal);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(Keys - 1)]
    public void A_damaged_hint_costs_only_its_own_write(int damaged) => Run((script, far, leaving) =>
    {
        far.Crash(silent: false);
        script.Wait(5);
        var keys = Enumerable.Range(0, Keys).ToList();
        keys.ForEach(key => script.Must(new CqlRequest(Insert("far", key), Any), Leaving));
        using (var hints = leaving.Engine!.Scan(StorageArea.Hints, HintKey.HintsLower, HintKey.HintsUpper, reverse: false))
        {
            Assert.All(keys[..(damaged + 1)], _ => Assert.True(hints.MoveNext()));
            var unreadable = hints.Key.ToArray();
            leaving.Disk.IsDamaged = (area, key) => area == StorageArea.Hints && key.AsSpan().SequenceEqual(unreadable);
        }

        Assert.True(script.Cluster.Leave(leaving));
        script.Wait(30);
        far.Start();
        AwaitExit(script, leaving);

        Assert.Equal(keys.Where(key => key != damaged).Select(static key => (long)key), KeysOnceHealed(script, far, "far"));
    });

    private static void Run(Action<Script, SimulatedNode, SimulatedNode> steps) => Script.Run(Four, script =>
    {
        foreach (var (keyspace, datacenter) in new[] { ("near", "dc1"), ("far", "dc2") })
        {
            script.Must(
                $"CREATE KEYSPACE {keyspace} WITH replication = {{'class': 'NetworkTopologyStrategy', '{datacenter}': 1}}",
                $"CREATE TABLE {keyspace}.t (k bigint PRIMARY KEY)");
        }

        Assert.True(script.Cluster.AwaitPaxos(Script.Limit));
        steps(script, script.Cluster.Nodes[Far], script.Cluster.Nodes[Leaving]);
    });

    /// <summary>Leaves the only copies of some writes on the leaving node, which is down while the ring changes.</summary>
    private static void WriteAtAnyAndGoDown(Script script, SimulatedNode far, SimulatedNode leaving)
    {
        far.Disk.NoSpace = true;
        for (var key = 0; key < Keys; key++)
        {
            script.Must(new CqlRequest(Insert("far", key), Any), Leaving);
        }

        Assert.True(script.Cluster.Leave(leaving));
        script.Await(() => !script.Cluster.Newest.Ring.Leaving.IsEmpty);
        leaving.Crash(silent: false);

        // Give the far node disk space for a while, because the change of the ring needs its vote.
        far.Disk.NoSpace = false;
        script.Wait(30);
        far.Disk.NoSpace = true;
    }

    private static void AwaitExit(Script script, SimulatedNode node) => script.Await(() => !script.Cluster.Nodes.Contains(node));

    private static List<long> KeysOnceHealed(Script script, SimulatedNode far, string keyspace)
    {
        far.Disk.NoSpace = false;
        Assert.True(script.Cluster.AwaitHandedOff(Script.Limit));
        return [.. script.Longs($"SELECT k FROM {keyspace}.t", One).Order()];
    }

    private static string Insert(string keyspace, int key) => $"INSERT INTO {keyspace}.t (k) VALUES ({key})";
}
