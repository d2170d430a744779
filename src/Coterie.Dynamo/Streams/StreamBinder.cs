using System.Text.Json.Nodes;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Requests;

namespace Coterie.Dynamo.Streams;

/// <summary>Binds the four operations of DynamoDB Streams.</summary>
internal static class StreamBinder
{
    private const int ListedMax = 100;
    private const int RecordsMax = 1_000;
    private const int ArnLengthMin = 37;
    private const int ArnLengthMax = 1_024;
    private const int ShardIdLengthMin = 28;
    private const int ShardIdLengthMax = 65;
    private const int IteratorLengthMax = 2_048;

    public static AnsweredPlan List(Fields request, DynamoScope scope)
    {
        var (limit, after) = (LimitOf(request, ListedMax), request["ExclusiveStartStreamArn"] is { } start ? DynamoStream.NameIn(ArnOf(start)) : "");
        var tables = request.Has("TableName") ? [scope.ManagedTable(request)] : scope.Catalog.Names.Select(name => scope.Catalog.Find(name)!);
        var streams = tables.SelectMany(DynamoStream.AllOf).Where(stream => string.CompareOrdinal(stream.Name, after) > 0)
            .OrderBy(static stream => stream.Name, StringComparer.Ordinal).ToList();
        var answer = new JsonObject { ["Streams"] = new JsonArray([.. streams.Take(limit).Select(stream => Summary(stream, scope))]) };
        if (streams.Count > limit)
        {
            answer["LastEvaluatedStreamArn"] = streams[limit - 1].ArnIn(scope.Region);
        }

        return new AnsweredPlan(answer);
    }

    public static AnsweredPlan Describe(Fields request, DynamoScope scope)
    {
        var (limit, after) = (LimitOf(request, ListedMax), request["ExclusiveStartShardId"] is { } start ? ShardIdOf(start) : "");
        var stream = DynamoStream.Find(ArnOf(request.Required("StreamArn")), scope);

        // The only filter asks for the children of a shard, and shards never split.
        var isFiltered = request["ShardFilter"]?.Choice("Type", "CHILD_SHARDS") is not null;
        var shards = Enumerable.Range(0, isFiltered ? 0 : stream.Definition.Feed.Shards).Where(shard => string.CompareOrdinal(stream.IdOf(shard), after) > 0).ToList();
        var description = Summary(stream, scope);
        description["StreamStatus"] = stream.Status;
        description["StreamViewType"] = StreamSettings.ViewOf(stream.Definition);
        description["CreationRequestDateTime"] = stream.Definition.CreatedAt.ToUnixTimeMilliseconds() / 1000.0;
        description["KeySchema"] = TableDescription.Of(stream.Table.Key);
        description["Shards"] = new JsonArray([.. shards.Take(limit).Select(shard => Describe(stream, shard))]);
        if (shards.Count > limit)
        {
            description["LastEvaluatedShardId"] = stream.IdOf(shards[limit - 1]);
        }

        return new AnsweredPlan(new() { ["StreamDescription"] = description });
    }

    public static IteratorPlan GetIterator(Fields request, DynamoScope scope)
    {
        var type = request.Required("ShardIteratorType").AsChoice("AFTER_SEQUENCE_NUMBER", "LATEST", "AT_SEQUENCE_NUMBER", "TRIM_HORIZON");
        var (arn, shard) = (ArnOf(request.Required("StreamArn")), ShardIdOf(request.Required("ShardId")));
        var next = (type, request["SequenceNumber"]) switch
        {
            ("LATEST" or "TRIM_HORIZON", null) => ShardPosition.Oldest,
            ("LATEST" or "TRIM_HORIZON", _) => throw DynamoException.Validation($"A SequenceNumber must not be given for the iterator type {type}"),
            (_, null) => throw DynamoException.Validation($"A SequenceNumber must be given for the iterator type {type}"),
            (_, { } given) => ShardPosition.NumberOf(given) is var number && type == "AFTER_SEQUENCE_NUMBER" && number != ShardPosition.Oldest ? number + 1 : number,
        };
        var stream = DynamoStream.Find(arn, scope);
        return new IteratorPlan(new ShardPosition(stream, stream.ShardOf(shard), next, scope.Region), IsLatest: type == "LATEST");
    }

    public static RecordsPlan GetRecords(Fields request, DynamoScope scope)
    {
        var limit = LimitOf(request, RecordsMax);
        return new RecordsPlan(ShardPosition.Of(request.Required("ShardIterator").AsString(1, IteratorLengthMax), scope), limit);
    }

    private static int LimitOf(Fields request, int most) => (int)(request["Limit"]?.AsNumber(1, most) ?? most);

    private static string ArnOf(Fields arn) => arn.AsString(ArnLengthMin, ArnLengthMax);

    private static string ShardIdOf(Fields id) => id.AsString(ShardIdLengthMin, ShardIdLengthMax);

    private static JsonObject Summary(DynamoStream stream, DynamoScope scope) =>
        new() { ["StreamArn"] = stream.ArnIn(scope.Region), ["StreamLabel"] = stream.Label, ["TableName"] = stream.Table.Name };

    private static JsonObject Describe(DynamoStream stream, int shard)
    {
        var range = new JsonObject { ["StartingSequenceNumber"] = ShardPosition.SequenceOf(ShardPosition.Oldest) };
        if (stream.EndOf(shard) is { } end)
        {
            range["EndingSequenceNumber"] = ShardPosition.SequenceOf(end);
        }

        return new JsonObject { ["ShardId"] = stream.IdOf(shard), ["SequenceNumberRange"] = range };
    }
}
