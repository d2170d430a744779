using System.Text.Json.Nodes;
using Coterie.Server.Tests.Feeds;

namespace Coterie.Server.Tests.Dynamo;

/// <summary>One node, and requests for the streams of its table <c>orders</c>. Their JSON has single quotes, and lacks the outer braces.</summary>
public abstract class StreamNode : FeedNode
{
    protected const string Named = "'TableName':'orders'";

    /// <summary>The stream that was opened last.</summary>
    protected string Arn { get; private set; } = "";

    protected static string Key(int c) => $"'p':{{'S':'one'}},'c':{{'N':'{c}'}}";

    protected static string Item(int c, string value) => $"{Named},'Item':{{{Key(c)},'v':{{'S':'{value}'}}}}";

    protected static string Place(string shard, string type, string? sequence) => $"{shard},'ShardIteratorType':'{type}'{(sequence is null ? "" : $",'SequenceNumber':'{sequence}'")}";

    protected static string Summary(JsonNode record) => record["dynamodb"]! is var change
        ? $"{record["eventName"]} {change["Keys"]!["c"]!["N"]}{(change["OldImage"] is { } old ? $" old {old["v"]!["S"]}" : "")}{(change["NewImage"] is { } now ? $" new {now["v"]!["S"]}" : "")}"
        : "";

    protected static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!await holds())
        {
            await Task.Delay(5, limit.Token);
        }
    }

    protected async Task StartAsync(string view = "NEW_AND_OLD_IMAGES")
    {
        await Cluster.CreateTableAsync("orders", "global");
        await OpenAsync(view);
    }

    protected async Task OpenAsync(string view) => Arn =
        (string)(await OkAsync("UpdateTable", $"{Named},'StreamSpecification':{{'StreamEnabled':true,'StreamViewType':'{view}'}}"))["TableDescription"]!["LatestStreamArn"]!;

    protected async Task<List<JsonNode>> CloseAndReadAsync()
    {
        await OkAsync("UpdateTable", $"{Named},'StreamSpecification':{{'StreamEnabled':false}}");
        await UntilAsync(async () => (string?)(await DescribeAsync(Arn))["StreamStatus"] == "DISABLED");
        return await ReadAsync(Arn);
    }

    /// <summary>Reads a closed stream until no shard gives another iterator.</summary>
    protected async Task<List<JsonNode>> ReadAsync(string arn)
    {
        List<JsonNode> records = [];
        foreach (var shard in await ShardsAsync(arn))
        {
            for (var iterator = await IteratorAsync(shard, "TRIM_HORIZON"); iterator is not null;)
            {
                var page = await OkAsync("GetRecords", $"'ShardIterator':'{iterator}'");
                records.AddRange(page["Records"]!.AsArray()!);
                iterator = (string?)page["NextShardIterator"];
            }
        }

        return records;
    }

    /// <summary>Writes the values to one item, and returns the shard once it has their records.</summary>
    protected async Task<string> ShardWithAsync(params string[] values)
    {
        foreach (var value in values)
        {
            await PutAsync(1, value);
        }

        var (shards, tries) = (await ShardsAsync(Arn), 0);
        await UntilAsync(async () => await ValuesAsync(await IteratorAsync(shards[++tries % shards.Count], "TRIM_HORIZON")) == string.Concat(values));
        return shards[tries % shards.Count];
    }

    /// <summary>For each shard, the members of a request that name it.</summary>
    protected async Task<List<string>> ShardsAsync(string arn) => [.. (await DescribeAsync(arn))["Shards"]!.AsArray().Select(shard => $"'StreamArn':'{arn}','ShardId':'{shard!["ShardId"]}'")];

    protected async Task<string> IteratorAsync(string shard, string type, string? sequence = null) =>
        (string)(await OkAsync("GetShardIterator", Place(shard, type, sequence)))["ShardIterator"]!;

    protected async Task<List<JsonNode>> RecordsAsync(string iterator) => [.. (await OkAsync("GetRecords", $"'ShardIterator':'{iterator}'"))["Records"]!.AsArray().OfType<JsonNode>()];

    protected async Task<string> ValuesAsync(string iterator) => string.Concat((await RecordsAsync(iterator)).Select(static record => record["dynamodb"]!["NewImage"]!["v"]!["S"]));

    protected async Task<List<string>> ListAsync() => [.. (await OkAsync("ListStreams", Named))["Streams"]!.AsArray().Select(static stream => (string)stream!["StreamArn"]!)];

    protected async Task<JsonNode> DescribeAsync(string arn) => (await OkAsync("DescribeStream", $"'StreamArn':'{arn}'"))["StreamDescription"]!;

    protected Task<JsonNode> PutAsync(int c, string value) => OkAsync("PutItem", Item(c, value));

    protected async Task<JsonNode> OkAsync(string operation, string members)
    {
        var answer = await AskAsync(operation, members);
        Assert.True(answer["__type"] is null, answer["__type"] is null ? "" : answer.ToJsonString());
        return answer;
    }

    protected async Task<string?> ErrorAsync(string operation, string members) => ((string?)(await AskAsync(operation, members))["__type"])?.Split('#')[^1];

    protected Task<JsonNode> AskAsync(string operation, string members) => Cluster.AskAsync(operation, $"{{{members.Replace('\'', '"')}}}");
}
