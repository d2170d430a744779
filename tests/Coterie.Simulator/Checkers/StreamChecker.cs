using System.Numerics;
using System.Text.Json.Nodes;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Checkers;

/// <summary>Compares a table's streams, read to their ends, with the writes of its clients and with its items.</summary>
internal sealed class StreamChecker(StreamFollower follower, ItemHistory history)
{
    /// <param name="items">All items of the table.</param>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check(List<JsonNode> items)
    {
        var streams = follower.Found.Values.ToList();
        return streams.Select((stream, place) => Order(stream) ?? Images(stream, isFirst: place == 0) ?? Missing(stream, isFirst: place == 0))
            .Append(Unwritten(streams))
            .Append(streams.SkipLast(1).Any(static stream => stream.Shards.Any(static shard => !shard.HasEnded)) ? "a stream that is off has not ended" : null)
            .Append(streams[^1].Shards.Any(static shard => shard.HasEnded) ? null : Replay(streams[^1], isFirst: streams.Count == 1, items))
            .FirstOrDefault(static wrong => wrong is not null);
    }

    private static IEnumerable<Change> ChangesOf(FollowedStream stream) => stream.Shards.SelectMany(static shard => shard.Records).Select(static record => new Change(
        (string)record["eventName"]!, ItemRequests.PlaceOf(record["dynamodb"]!["Keys"]!), record["dynamodb"]!["OldImage"], record["dynamodb"]!["NewImage"]));

    private static string? Order(FollowedStream stream) => (
        from shard in stream.Shards
        let numbers = shard.Records.ConvertAll(static record => BigInteger.Parse((string)record["dynamodb"]!["SequenceNumber"]!, provider: null))
        where numbers.Zip(numbers.Skip(1)).Any(static pair => pair.First >= pair.Second)
        select $"the sequence numbers of {shard.Id} do not rise").FirstOrDefault();

    /// <param name="isFirst">Whether the stream began with the table, so that no item precedes it.</param>
    private static string? Images(FollowedStream stream, bool isFirst)
    {
        Dictionary<(int, int), JsonNode?> last = [];
        foreach (var change in ChangesOf(stream))
        {
            if (!JsonNode.DeepEquals(change.Old, last.GetValueOrDefault(change.Place, isFirst ? null : change.Old)))
            {
                return $"an old image is not the new image before it, [{ItemRequests.TrailOf(last.GetValueOrDefault(change.Place))}]: {change}";
            }

            if (JsonNode.DeepEquals(change.Old, change.New) || change.Name != (change.Old is null ? "INSERT" : change.New is null ? "REMOVE" : "MODIFY"))
            {
                return $"a record's name does not fit its images: {change}";
            }

            last[change.Place] = change.New;
        }

        return null;
    }

    private static string? Replay(FollowedStream stream, bool isFirst, List<JsonNode> items)
    {
        var (stored, replayed) = (items.ToDictionary(ItemRequests.PlaceOf), ChangesOf(stream).GroupBy(static change => change.Place).ToDictionary(static of => of.Key, static of => of.Last().New));
        return replayed.Keys.Union(isFirst ? stored.Keys : []).Where(place => !JsonNode.DeepEquals(stored.GetValueOrDefault(place), replayed.GetValueOrDefault(place)))
            .Select(static place => $"replaying the stream does not give item {place}").FirstOrDefault();
    }

    /// <summary>Finds a write that has no record, although it began after the stream was enabled and ended before it was turned off.</summary>
    private string? Missing(FollowedStream stream, bool isFirst)
    {
        var begins = isFirst ? TimeSpan.Zero : stream.EnabledAt ?? TimeSpan.MaxValue;
        var changes = ChangesOf(stream).ToLookup(static change => change.Place);
        return (
            from write in history.Writes
            where write.Operation.Invoked > begins && write.Operation.Ended < stream.OpenAt
            let records = changes[(write.Round, write.Step.Key)]
            where write.Step.Effect == ItemEffect.Delete
                ? write.Step.Seen is { Length: > 0 } seen && !records.Any(change => change.New is null && ItemRequests.TrailOf(change.Old) == seen)
                : !records.Any(change => change.Id == write.Operation.Id)
            select $"an acknowledged change has no record: round {write.Round}: {write.Operation}").FirstOrDefault();
    }

    /// <summary>Finds a record of a write that was refused, or that has another record.</summary>
    private string? Unwritten(List<FollowedStream> streams)
    {
        var written = history.Writes.Select(static write => ((write.Round, write.Step.Key), write.Operation.Id)).ToHashSet();
        return streams.SelectMany(ChangesOf).Where(change => change.Id is { } id && !written.Remove((change.Place, id)))
            .Select(static change => $"a record is repeated, or of a write that was refused: {change}").FirstOrDefault();
    }

    private sealed record Change(string Name, (int Round, int Key) Place, JsonNode? Old, JsonNode? New)
    {
        /// <summary>The id of the write; null for a removal.</summary>
        public int? Id => New is null ? null : ItemRequests.NumberOf(New, "w");

        public override string ToString() => $"{Name} of {Place} from [{ItemRequests.TrailOf(Old)}] to [{ItemRequests.TrailOf(New)}]";
    }
}
