using System.Globalization;
using Coterie.Dynamo.Tables;
using Coterie.Model.Feeds;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Streams;

/// <summary>A stream of a table, with the names that clients know it by. See docs/decisions/0034-streams.md.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1711", Justification = "A stream is what DynamoDB calls it.")]
public sealed record DynamoStream(DynamoTable Table, ItemStream Definition, Feed Feed)
{
    private const string ArnStream = "/stream/";

    internal string Label => Definition.CreatedAt.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff", CultureInfo.InvariantCulture);

    /// <summary>The end of the ARN, by which streams are listed.</summary>
    internal string Name => $"{Table.Name}{ArnStream}{Label}";

    internal string Status => (Definition.Feed.IsOn, Definition.SettledAt) switch
    {
        (true, null) => "ENABLING",
        (true, _) => "ENABLED",
        (false, null) => "DISABLING",
        _ => "DISABLED",
    };

    public static IEnumerable<DynamoStream> AllOf(DynamoTable table) => table.Definition.Streams.Zip(table.Schema.Feeds, (stream, feed) => new DynamoStream(table, stream, feed));

    /// <summary>Returns the <see cref="Name"/> in an ARN, whether or not the stream exists.</summary>
    internal static string NameIn(string arn) =>
        DynamoScope.NameInArn(arn) is { } name && name.Contains(ArnStream, StringComparison.Ordinal) ? name : throw DynamoException.Validation("Invalid StreamArn");

    internal static DynamoStream Find(string arn, DynamoScope scope)
    {
        var name = NameIn(arn);
        return (scope.Catalog.Find(name[..name.IndexOf('/', StringComparison.Ordinal)]) is { } table ? AllOf(table) : []).FirstOrDefault(stream => stream.Name == name)
            ?? throw new DynamoException(DynamoException.NotFoundType, $"Requested resource not found: Stream: {Quoted.Of(arn)} not found");
    }

    internal string ArnIn(string region) => $"{Table.ArnIn(region)}{ArnStream}{Label}";

    internal string IdOf(int shard) => $"shardId-{Definition.CreatedAt.ToUnixTimeMilliseconds():D20}-{shard:x8}";

    internal int ShardOf(string id) => Enumerable.Range(0, Definition.Feed.Shards).Select(IdOf).ToList().IndexOf(id) is >= 0 and var shard
        ? shard
        : throw new DynamoException(DynamoException.NotFoundType, $"Requested resource not found: Shard {Quoted.Of(id)} does not exist");

    /// <summary>The last number of a closed shard; null while it can still get records.</summary>
    internal long? EndOf(int shard) => Definition.Ends.IsEmpty ? null : Definition.Ends[shard];
}
