using Coterie.Model.Schema;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Members;

/// <summary>A replication factor that nobody chose rises to three as a cluster of one node grows.</summary>
public sealed class ProvisionalFactorTests
{
    private const int Keys = 30;
    private const string Topology = "{'class': 'NetworkTopologyStrategy'}";

    private static readonly SimulatedClusterOptions One = new() { Nodes = 1, Configure = Hurried.Members };

    [Theory]
    [InlineData(Topology, "eventual")]
    [InlineData(Topology, "global")]
    [InlineData("{'class': 'SimpleStrategy'}", "eventual")]
    [InlineData("{'class': 'SimpleStrategy', 'replication_factor': '1+'}", "global")]
    public void No_request_at_QUORUM_fails_while_the_copies_are_filled(string replication, string consistency) => Script.Run(One, script =>
    {
        Fill(script, replication, consistency);
        var first = script.Cluster.Nodes[0];
        Grow(script, by: 2);
        var (round, whileFilling) = (0L, 0);
        for (; CopiesOf(Keyspace(script).Replication) < 3; round++)
        {
            Assert.InRange(round, 0, 1000);
            var key = round % Keys;
            Assert.Equal(CqlOutcome.Ok, script.AskOnce($"UPDATE k.t SET v = {round} WHERE k = {key}", first.Cql).Outcome);
            var read = script.AskOnce($"SELECT v FROM k.t WHERE k = {key}", first.Cql);
            Assert.Equal(CqlOutcome.Ok, read.Outcome);
            Assert.Equal(round, System.Buffers.Binary.BinaryPrimitives.ReadInt64BigEndian(Assert.Single(read.Rows)[0]));
            whileFilling += Keyspace(script).PendingReplication is null ? 0 : 1;
            script.Wait(0.1);
        }

        Assert.NotEqual(0, whileFilling);
        script.Cluster.AwaitServing(Script.Limit);
        var values = script.Longs("SELECT v FROM k.t");
        first.Crash(silent: true);
        script.Wait(10);
        Assert.Equal(Keys, values.Count);
        Assert.Equal(values, script.Longs("SELECT v FROM k.t", node: 1));
    });

    [Theory]
    [InlineData("global")]
    [InlineData("agreed")]
    [Quick]
    public void A_DynamoDB_table_of_one_node_survives_a_lost_disk_of_three(string mode) => Script.Run(One, script =>
    {
        Do("CreateTable", $$"""
            "BillingMode": "PAY_PER_REQUEST", "Tags": [{"Key": "coterie:consistency", "Value": "{{mode}}"}],
            "KeySchema": [{"AttributeName": "p", "KeyType": "HASH"}], "AttributeDefinitions": [{"AttributeName": "p", "AttributeType": "N"}]
            """);
        script.Wait(3);
        for (var key = 0; key < Keys; key++)
        {
            Do("PutItem", $$""" "Item": {"p": {"N": "{{key}}"} } """);
        }

        Grow(script, by: 2);
        script.Cluster.AwaitServing(Script.Limit);
        script.Cluster.Nodes[2].LoseStore();
        script.Wait(10);

        Assert.Equal(Keys, (int)Do("Scan", """ "ConsistentRead": true """).Body["Count"]!);

        DynamoReply Do(string operation, string members)
        {
            var reply = script.AskDynamo(operation, $$"""{"TableName": "items", {{members}} }""");
            Assert.True(reply.IsOk, reply.ToString());
            return reply;
        }
    });

    [Fact]
    public void A_DynamoDB_table_on_three_nodes_of_one_machine_has_one_provisional_copy()
    {
        var table = new Items.OneTable(Dynamo.Tables.TableMode.Global, new() { Nodes = 1, NodesPerMachine = 3 });

        var keyspace = table.Cluster.Newest.Keyspaces["dynamodb"];

        Assert.Equal((1, 1), (CopiesOf(keyspace.Replication), keyspace.Provisional.Count));
    }

    [Fact]
    public void Nodes_of_two_machines_and_of_another_data_centre_raise_nothing() => Script.Run(One, static script =>
    {
        Fill(script, Topology, "eventual");
        var cluster = script.Cluster;
        cluster.JoinBeside(cluster.Nodes[0]);
        foreach (var datacenter in new[] { "dc1", "dc2", "dc2", "dc2" })
        {
            cluster.JoinIn(datacenter);
        }

        cluster.AwaitServing(Script.Limit);
        AssertStaysAtOne(script);

        cluster.JoinIn("dc1");
        cluster.AwaitServing(Script.Limit);
        Assert.Equal([KeyValuePair.Create("dc1", 3)], Keyspace(script).Replication.FactorsSeenFrom(""));
    });

    [Theory]
    [InlineData(2, 2)]
    [InlineData(4, 3)]
    public void Each_machine_up_to_three_has_a_copy_at_once(int nodes, int copies) => Script.Run(One with { Nodes = nodes }, script =>
    {
        Fill(script, Topology, "eventual");
        Assert.Equal(copies, CopiesOf(Keyspace(script).Replication));
    });

    [Fact]
    public void The_factor_waits_for_a_machine_that_is_down() => Script.Run(One with { Nodes = 3 }, static script =>
    {
        var down = script.Cluster.Nodes[2];
        down.Kill();
        script.Wait(10);
        script.Must("CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': '1+'}");
        AssertStaysAtOne(script);

        down.Start();
        script.Cluster.AwaitServing(Script.Limit);
        Assert.Equal(3, CopiesOf(Keyspace(script).Replication));
    });

    /// <summary>The small disk has room for a third of the rows, and is not nearly full with them.</summary>
    [Fact]
    public void The_factor_waits_for_a_disk_that_the_copies_would_fill() => Script.Run(One, static script =>
    {
        const int RowBytes = 20_000;
        Fill(script, Topology, "eventual", new string('x', RowBytes));
        var small = Grow(script, by: 2)[1];
        small.Space.Capacity = Keys * RowBytes * 9 / 10;
        script.Await(() => small.IsServing);
        AssertStaysAtOne(script);
        Assert.False(small.Engine!.IsRunningFull);

        small.Space.Capacity *= 2;
        script.Cluster.AwaitServing(Script.Limit);
        Assert.Equal(3, CopiesOf(Keyspace(script).Replication));
    });

    [Fact]
    public void An_ALTER_that_repeats_the_factor_keeps_it() => Script.Run(One, static script =>
    {
        Fill(script, Topology, "eventual");
        script.Must($"ALTER KEYSPACE k WITH replication = {Topology}");
        Grow(script, by: 2);
        script.Cluster.AwaitServing(Script.Limit);
        AssertStaysAtOne(script);
    });

    private static void Fill(Script script, string replication, string consistency, string text = "") => script.Must(
    [
        $"CREATE KEYSPACE k WITH replication = {replication} AND consistency = '{consistency}'",
        "CREATE TABLE k.t (k int PRIMARY KEY, v bigint, t text)",
        .. Enumerable.Range(0, Keys).Select(key => $"INSERT INTO k.t (k, v, t) VALUES ({key}, -1, '{text}')"),
    ]);

    private static List<SimulatedNode> Grow(Script script, int by) => [.. Enumerable.Range(0, by).Select(_ => script.Cluster.Join())];

    private static void AssertStaysAtOne(Script script)
    {
        script.Wait(30);
        Assert.Equal(1, CopiesOf(Keyspace(script).RequestedReplication));
    }

    private static KeyspaceSchema Keyspace(Script script) => script.Cluster.Newest.Keyspaces["k"];

    private static int CopiesOf(ReplicationStrategy replication) => replication.FactorsSeenFrom("").Values.Sum();
}
