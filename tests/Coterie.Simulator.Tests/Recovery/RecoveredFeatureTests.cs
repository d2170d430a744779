using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Tests.Recovery.LossSteps;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>Tests that features which depend on the replicas work again after a takeover.</summary>
public sealed class RecoveredFeatureTests
{
    [Fact]
    public void No_feed_cursor_passes_a_takeover_unnoticed() => Run(static script =>
    {
        script.Must("ALTER TABLE g.t WITH feed = {'shards': 1}");
        script.Insert(100, 102);
        script.Wait(2);
        script.CutOff(script.Cluster.Nodes[0]);
        script.Insert(102, 105, via: 1);
        script.Wait(20);
        Assert.Equal(5, script.Longs(After(0), node: 1).Count);
        script.Empty(1, 2);
        Assert.Equal(["g.t"], script.TakeOver().Feeds);

        // The survivor's shard ends at record 2. Without a break, a reader at cursor 5 would skip three of the new records.
        var newest = script.Longs("SELECT newest FROM g.t_feed_shards")[0];
        script.Insert(200, 205);
        script.Wait(5);
        Assert.Contains("is at a break: a takeover", script.AskOnce(After(5), 0).Text, StringComparison.Ordinal);
        Assert.Equal([200, 201, 202, 203, 204], script.Longs(After(newest)).Order());
        Assert.Equal([newest + 1], script.Longs("SELECT oldest FROM g.t_feed_shards"));

        static string After(long cursor) => $"SELECT k FROM g.t_feed WHERE feed_shard = 0 AND feed_seq > {cursor}";
    });

    [Fact]
    [Long]
    public void Conditions_see_the_surviving_rows_in_both_kinds_of_keyspace() => Run(static script =>
    {
        script.Must(
            $"CREATE KEYSPACE s WITH replication = {Replication.Three}",
            "CREATE TABLE s.t (k bigint PRIMARY KEY)",
            "INSERT INTO s.t (k) VALUES (1) IF NOT EXISTS");
        script.Wait(1);
        script.Empty(1, 2);
        script.TakeOver();
        script.Await(() => script.Cluster.Nodes.All(static node => node.IsWhole));
        Assert.Equal([false, true, false, true], [IsApplied("s", 1), IsApplied("s", 99), IsApplied("g", 1), IsApplied("g", 99)]);

        bool IsApplied(string keyspace, int key) => script
            .Must(new($"INSERT INTO {keyspace}.t (k) VALUES ({key}) IF NOT EXISTS", RegisterWorkloadOptions.Quorum), 1).Rows[0][0] is [1];
    });

    [Fact]
    [Long]
    public void A_DynamoDB_table_keeps_its_items_and_its_stream_is_turned_off() => Run(static script =>
    {
        const string stream = "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}";
        Must("CreateTable", "{'TableName':'items','BillingMode':'PAY_PER_REQUEST','Tags':[{'Key':'coterie:consistency','Value':'global'}],"
            + "'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}],"
            + stream + "}");
        script.Wait(10);
        Must("TransactWriteItems", $"{{'TransactItems':[{Put("a")},{Put("b")}]}}");
        script.Wait(1);
        script.Empty(1, 2);
        Assert.Single(script.TakeOver().Streams);

        script.Wait(30);
        Assert.Null(Must("DescribeTable", "{'TableName':'items'}")["Table"]!["StreamSpecification"]);
        Must("UpdateTable", $"{{'TableName':'items',{stream}}}");
        Must("TransactWriteItems", $"{{'TransactItems':[{Put("b")},{Put("c")}]}}");
        Assert.Equal(3, (int)Must("Scan", "{'TableName':'items','ConsistentRead':true}")["Count"]!);

        static string Put(string key) => "{'Put':{'TableName':'items','Item':{'p':{'S':'" + key + "'}}}}";

        System.Text.Json.Nodes.JsonNode Must(string operation, string json)
        {
            var reply = script.AskDynamo(operation, json);
            Assert.True(reply.IsOk, $"{operation}: {reply}");
            return reply.Body;
        }
    });
}
