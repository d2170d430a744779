using Coterie.Dynamo.Tables;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using static Coterie.Simulator.Workloads.ItemRequests;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>Puts a new item and reads its DynamoDB stream until the record appears. A late record counts as a failed request.</summary>
internal sealed class StreamActivity(RecordingClient client) : IActivity
{
    private readonly List<int> _acknowledged = [];
    private string? _arn;
    private int _lastKey;

    public string Name => "streamed_items";

    public TimeSpan Interval => TimeSpan.FromSeconds(2);

    public async Task PrepareAsync()
    {
        var created = await client.PrepareAsync("CreateTable", ItemActivity.Definition(Name, TableMode.Global, hasStream: true));
        _arn = (string?)created.Body["TableDescription"]?["LatestStreamArn"];
    }

    public async Task ActAsync()
    {
        var (key, node) = (++_lastKey, client.AnyNode());
        var put = $"{{'TableName':'{Name}','Item':{{{ItemActivity.KeyOf(key)}}}}}";
        if (!(await client.AskAsync(new RequestClass($"write of {Name}"), "PutItem", put, node)).IsOk)
        {
            return;
        }

        _acknowledged.Add(key);
        var (written, end) = (client.Now, RequestEnd.Failed);
        while (end == RequestEnd.Failed && client.Now - written < FeedActivity.DelayMax)
        {
            await client.PauseAsync(FeedActivity.PolledEvery);
            if (await ReadAsync(node) is not { } keys)
            {
                return;
            }

            end = keys.Contains(key) ? RequestEnd.Succeeded : RequestEnd.Failed;
        }

        client.Record(new RequestClass("delivery by a stream"), node, written, $"the record of item {key}", end);
    }

    public async Task<IEnumerable<string>> CheckAsync()
    {
        foreach (var node in client.Cluster.Nodes)
        {
            var keys = await ReadAsync(node) ?? [];
            var (missing, repeated) = (_acknowledged.Except(keys).Count(), keys.Count - keys.Distinct().Count());
            if (missing + repeated > 0)
            {
                return [$"the stream misses {missing} and repeats {repeated} of {_acknowledged.Count} writes, via {node.Machine.Name}"];
            }
        }

        return [];
    }

    /// <returns>The key of each record in the stream, or null if a request failed.</returns>
    private async Task<List<int>?> ReadAsync(SimulatedNode node)
    {
        var described = await AskAsync("DescribeStream", $"{{'StreamArn':'{_arn}'}}", node);
        if (!described.IsOk)
        {
            return null;
        }

        var shards = described.Body["StreamDescription"]!["Shards"]!.AsArray();
        var pages = await Task.WhenAll(shards.Select(shard => ReadShardAsync((string)shard!["ShardId"]!, node)));
        return Array.TrueForAll(pages, static page => page.IsOk)
            ? [.. from page in pages from record in page.Body["Records"]!.AsArray() select NumberOf(record["dynamodb"]!["Keys"]!, "p")]
            : null;
    }

    private async Task<DynamoReply> ReadShardAsync(string shard, SimulatedNode node)
    {
        var oldest = $"{{'StreamArn':'{_arn}','ShardId':'{shard}','ShardIteratorType':'TRIM_HORIZON'}}";
        var iterator = await AskAsync("GetShardIterator", oldest, node);
        return iterator.IsOk ? await AskAsync("GetRecords", $"{{'ShardIterator':'{iterator.Body["ShardIterator"]}'}}", node) : iterator;
    }

    private Task<DynamoReply> AskAsync(string operation, string json, SimulatedNode node) =>
        client.AskAsync(new RequestClass(operation), operation, json, node);
}
