using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;

namespace Coterie.Bench;

/// <summary>A table with a stream of both images, and the readers of its shards.</summary>
internal sealed class StreamLoad(IPEndPoint[] servers, string table, string[] shards)
{
    private const int Writers = 10;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(10);

    private long _changes;

    public string Table => table;

    /// <param name="key">The names of the hash attribute and, if there is one, the range attribute. Both are numbers.</param>
    public static async Task<StreamLoad> CreateAsync(IPEndPoint[] servers, string table, params string[] key)
    {
        var schema = string.Join(',', key.Zip(["HASH", "RANGE"], static (name, type) => $$"""{"AttributeName":"{{name}}","KeyType":"{{type}}"}"""));
        var types = string.Join(',', key.Select(static name => $$"""{"AttributeName":"{{name}}","AttributeType":"N"}"""));
        var arn = JsonNode.Parse(await DynamoLoad.AskAsync(servers[0], "CreateTable", $$$"""
            {"TableName":"{{{table}}}","BillingMode":"PAY_PER_REQUEST","KeySchema":[{{{schema}}}],
             "AttributeDefinitions":[{{{types}}}],"StreamSpecification":{"StreamEnabled":true,"StreamViewType":"NEW_AND_OLD_IMAGES"}}
            """))!["TableDescription"]!["LatestStreamArn"];
        var shards = JsonNode.Parse(await DynamoLoad.AskAsync(servers[0], "DescribeStream", $$"""{"StreamArn":"{{arn}}"}"""))!["StreamDescription"]!["Shards"]!;
        return new StreamLoad(servers, table, [.. shards.AsArray().Select(shard => $$"""{"StreamArn":"{{arn}}","ShardId":"{{shard!["ShardId"]}}","ShardIteratorType":"LATEST"}""")]);
    }

    /// <summary>Waits until that many more changes have their numbers, and returns how long that took.</summary>
    public async Task<TimeSpan> CatchUpAsync(long changes)
    {
        _changes += changes;
        var began = Stopwatch.GetTimestamp();

        // An iterator ends with the number of its next record.
        while ((await LatestAsync()).Sum(static iterator => long.Parse(iterator.Split('|')[^1], CultureInfo.InvariantCulture) - 1) < _changes)
        {
            await Task.Delay(PollPause);
        }

        return Stopwatch.GetElapsedTime(began);
    }

    /// <returns>For each put, the milliseconds from its start until a reader has its record, in ascending order.</returns>
    public async Task<List<double>> DelaysAsync(int putsPerSecond, TimeSpan duration)
    {
        var (iterators, read) = (await LatestAsync(), 0);
        var puts = Task.WhenAll(Enumerable.Range(0, Writers).Select(PutAsync));
        return [.. (await Task.WhenAll(iterators.Select(FollowAsync))).SelectMany(static delays => delays).Order()];

        async Task<int> PutAsync(int writer)
        {
            using var client = await DynamoLoad.Connection.OpenAsync(servers[writer % servers.Length]);
            using var timer = new PeriodicTimer(TimeSpan.FromSeconds(Writers) / putsPerSecond);
            var count = 0;
            for (var watch = Stopwatch.StartNew(); watch.Elapsed < duration && await timer.WaitForNextTickAsync(); count++)
            {
                await client.AskAsync("PutItem", $$$$"""{"TableName":"{{{{table}}}}","Item":{"id":{"N":"{{{{Random.Shared.Next()}}}}"},"at":{"N":"{{{{Stopwatch.GetTimestamp()}}}}"}}}""");
            }

            return count;
        }

        async Task<List<double>> FollowAsync(string iterator, int shard)
        {
            using var client = await DynamoLoad.Connection.OpenAsync(servers[shard % servers.Length]);
            List<double> delays = [];
            while (!puts.IsCompleted || Volatile.Read(ref read) < (await puts).Sum())
            {
                var page = JsonNode.Parse((await client.AskAsync("GetRecords", $$"""{"ShardIterator":"{{iterator}}"}""")).Span)!;
                var sent = page["Records"]!.AsArray().Select(static record => long.Parse((string)record!["dynamodb"]!["NewImage"]!["at"]!["N"]!, CultureInfo.InvariantCulture)).ToList();
                delays.AddRange(sent.Select(static at => Stopwatch.GetElapsedTime(at).TotalMilliseconds));
                Interlocked.Add(ref read, sent.Count);
                iterator = (string)page["NextShardIterator"]!;
                await Task.Delay(PollPause);
            }

            return delays;
        }
    }

    private Task<string[]> LatestAsync() =>
        Task.WhenAll(shards.Select(async shard => (string)JsonNode.Parse(await DynamoLoad.AskAsync(servers[0], "GetShardIterator", shard))!["ShardIterator"]!));
}
