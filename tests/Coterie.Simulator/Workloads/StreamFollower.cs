using System.Text.Json.Nodes;
using Coterie.Dynamo;
using Coterie.Model.Items;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>What clients have read of one stream.</summary>
internal sealed class FollowedStream(string arn, IEnumerable<string> shards)
{
    public string Arn => arn;

    public IReadOnlyList<FollowedShard> Shards { get; } = [.. shards.Select(static id => new FollowedShard(id))];

    /// <summary>When a client first saw the status ENABLED; null if none did.</summary>
    public TimeSpan? EnabledAt { get; set; }

    /// <summary>The last time at which no node knew it to be off.</summary>
    public TimeSpan OpenAt { get; set; }
}

internal sealed class FollowedShard(string id)
{
    public string Id => id;

    public List<JsonNode> Records { get; } = [];

    /// <summary>An iterator that a reply has given, and the number of records before it.</summary>
    public (string Text, int Read)? Iterator { get; set; }

    public bool HasEnded { get; set; }
}

/// <summary>Reads the streams of <see cref="ItemWorkload"/>'s table through random nodes, and may turn them off and on.</summary>
/// <param name="switchShare">The fraction of its actions that turn the stream off or on.</param>
internal sealed class StreamFollower(SimulatedCluster cluster, DynamoClients clients, SeededRandom random, double switchShare)
{
    private const int SwitchesMax = 8;

    private int _switches;

    public SortedDictionary<string, FollowedStream> Found { get; } = new(StringComparer.Ordinal);

    public Task ActAsync(DynamoClient client)
    {
        NoteOpen();
        return Found.Count == 0 || random.Chance(0.2) ? FindAsync(client)
            : _switches < SwitchesMax && random.Chance(switchShare) ? SwitchAsync(client)
            : ReadAsync(client, Found.Values.ElementAt(random.Next(Found.Count)));
    }

    /// <summary>Lists the streams and reads each shard to its end, as far as it is known.</summary>
    public async Task<bool> CatchUpAsync(DynamoClient client)
    {
        var isComplete = await FindAsync(client);
        NoteOpen();
        foreach (var (stream, shard) in Found.Values.SelectMany(static stream => stream.Shards.Select(shard => (stream, shard))).ToList())
        {
            int? added;
            do
            {
                added = await ReadAsync(client, stream, shard, limit: 1000);
            }
            while (added > 0);
            isComplete &= added is not null;
        }

        return isComplete;
    }

    private void NoteOpen()
    {
        if (cluster.Newest.Table(ItemSchema.Keyspace, ItemRequests.Table)?.Options.Items is ItemTable { OpenStream: not null, Streams.Length: var count }
            && Found.Values.ElementAtOrDefault(count - 1) is { } open)
        {
            open.OpenAt = cluster.Simulation.Now;
        }
    }

    private async Task<bool> FindAsync(DynamoClient client)
    {
        var listed = await clients.AskAsync(client, "ListStreams", $"{{{ItemRequests.Named}}}");
        var isComplete = listed.IsOk;
        foreach (var arn in listed.Body["Streams"]?.AsArray().Select(static stream => (string)stream!["StreamArn"]!) ?? [])
        {
            if ((await clients.AskAsync(client, "DescribeStream", $"{{'StreamArn':'{arn}'}}")).Body["StreamDescription"] is not { } described)
            {
                isComplete = false;
                continue;
            }

            Found.TryAdd(arn, new FollowedStream(arn, described["Shards"]!.AsArray().Select(static shard => (string)shard!["ShardId"]!)));
            cluster.Probes.Hit($"stream {described["StreamStatus"]}");
            Found[arn].EnabledAt ??= (string?)described["StreamStatus"] == "ENABLED" ? cluster.Simulation.Now : null;
        }

        return isComplete;
    }

    /// <summary>Turns the stream off, and a new one on. Either is refused if an earlier request has done it already.</summary>
    private async Task SwitchAsync(DynamoClient client)
    {
        _switches++;
        await UpdateAsync("'StreamEnabled':false");
        await UpdateAsync(ItemRequests.StreamOn);

        Task<DynamoReply> UpdateAsync(string stream) =>
            clients.AskAsync(client, "UpdateTable", $"{{{ItemRequests.Named},'StreamSpecification':{{{stream}}}}}", allowed: DynamoException.ValidationType);
    }

    private Task<int?> ReadAsync(DynamoClient client, FollowedStream stream) => ReadAsync(client, stream, stream.Shards[random.Next(stream.Shards.Count)], random.Next(1, 20));

    /// <summary>Continues with the shard's last iterator, or with a new one at or after a record that is known.</summary>
    /// <returns>The number of records in the reply, or null if a request failed.</returns>
    private async Task<int?> ReadAsync(DynamoClient client, FollowedStream stream, FollowedShard shard, int limit)
    {
        if (((random.Chance(0.7) ? shard.Iterator : null) ?? await IteratorAsync(client, stream, shard)) is not var (iterator, read)
            || await clients.AskAsync(client, "GetRecords", $"{{'ShardIterator':'{iterator}','Limit':{limit}}}") is not { IsOk: true, Body: var page })
        {
            return null;
        }

        var known = shard.Records.Count;
        foreach (var record in page["Records"]!.AsArray())
        {
            if (read == shard.Records.Count && !shard.HasEnded)
            {
                shard.Records.Add(record!);
            }

            if (!JsonNode.DeepEquals(shard.Records.ElementAtOrDefault(read++), record))
            {
                clients.Fail($"record {read} of {shard.Id} has changed, or follows the shard's end: {record!.ToJsonString()}");
            }
        }

        if ((string?)page["NextShardIterator"] is { } next)
        {
            shard.Iterator = read == shard.Records.Count ? (next, read) : shard.Iterator;
        }
        else if (!(shard.HasEnded = read == shard.Records.Count))
        {
            clients.Fail($"{shard.Id} ends after {read} of its {shard.Records.Count} records");
        }

        cluster.Probes.Hit("shard ended", shard.HasEnded ? 1 : 0);
        return shard.Records.Count - known;
    }

    private async Task<(string, int)?> IteratorAsync(DynamoClient client, FollowedStream stream, FollowedShard shard)
    {
        var (read, isAfter) = (shard.Records.Count, random.Chance(0.5));
        var place = read == 0 ? "'TRIM_HORIZON'" : $"'{(isAfter ? "AFTER" : "AT")}_SEQUENCE_NUMBER','SequenceNumber':'{shard.Records[^1]["dynamodb"]!["SequenceNumber"]}'";
        var reply = await clients.AskAsync(client, "GetShardIterator", $"{{'StreamArn':'{stream.Arn}','ShardId':'{shard.Id}','ShardIteratorType':{place}}}");
        return reply.IsOk ? ((string)reply.Body["ShardIterator"]!, read == 0 || isAfter ? read : read - 1) : null;
    }
}
