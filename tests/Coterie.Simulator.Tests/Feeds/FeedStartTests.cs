using Coterie.Dynamo.Tables;
using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Items;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Feeds;

/// <summary>A reader without a cursor begins at the oldest or the newest record, while both are changing.</summary>
public sealed class FeedStartTests
{
    /// <summary>Reads follow each other without a pause, so some find an oldest record that expires before they read it.</summary>
    [Fact]
    public void A_read_from_the_oldest_record_searches_again_if_that_has_just_expired() => Script.Run(new(), static script =>
    {
        const int Records = 8;
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {Replication.Three}",
            "CREATE TABLE k.t (p int PRIMARY KEY) WITH feed = {'shards': 1, 'keep_seconds': 10}");
        for (var key = 0; key < Records; key++)
        {
            script.Must($"INSERT INTO k.t (p) VALUES ({key})");
            script.Wait(1);
        }

        HashSet<int> counts = [];
        for (var end = script.Now.AddSeconds(11); script.Now < end;)
        {
            var answer = script.AskOnce("SELECT p FROM k.t_feed WHERE feed_shard = 0", node: 0);
            Assert.True(answer.Outcome == CqlOutcome.Ok, answer.Text);
            counts.Add(answer.Rows.Count);
        }

        Assert.Equal((0, Records), (counts.Min(), counts.Max()));
    });

    /// <summary>A change gets its number some milliseconds after it is acknowledged.</summary>
    [Fact]
    public void A_LATEST_iterator_begins_after_a_change_that_was_just_acknowledged()
    {
        var table = new OneTable(TableMode.Global, new());
        var updated = table.Do("UpdateTable", "'StreamSpecification': {'StreamEnabled': true, 'StreamViewType': 'KEYS_ONLY'}");
        var stream = $"'StreamArn': '{updated["TableDescription"]!["LatestStreamArn"]}'";
        table.Cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        List<string> read = [];
        foreach (var shard in table.Do("DescribeStream", stream)["StreamDescription"]!["Shards"]!.AsArray())
        {
            Put("before");
            var latest = table.Do("GetShardIterator", $"{stream}, 'ShardId': '{shard!["ShardId"]}', 'ShardIteratorType': 'LATEST'");
            Put("after");
            table.Cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
            var records = table.Do("GetRecords", $"'ShardIterator': '{latest["ShardIterator"]}'")["Records"]!.AsArray();
            read.AddRange(records.Select(static record => (string)record!["eventName"]!));
        }

        // The item is in one of the shards.
        Assert.Equal(["MODIFY"], read);

        void Put(string value) => table.Do("PutItem", $"'Item': {{'p': {{'S': 'a'}}, 'c': {{'N': '1'}}, 'v': {{'S': '{value}'}}}}");
    }
}
