using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Coterie.Dynamo.Requests;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Streams;

/// <summary>The <c>StreamSpecification</c> of CreateTable, UpdateTable and a table's description.</summary>
/// <param name="Images">Null to turn the stream off.</param>
internal sealed record StreamSettings(StreamImages? Images)
{
    private const string Specification = "StreamSpecification";
    private const string View = "StreamViewType";

    /// <summary>By <see cref="StreamImages"/>.</summary>
    private static readonly string[] Views = ["KEYS_ONLY", "NEW_IMAGE", "OLD_IMAGE", "NEW_AND_OLD_IMAGES"];

    public static string ViewOf(ItemStream stream) => Views[(int)stream.Images];

    /// <returns>Null if the request has no specification.</returns>
    public static StreamSettings? In(Fields request) => request[Specification] is not { } given ? null
        : (given.Choice(View, Views), given.Required("StreamEnabled").AsBoolean()) switch
        {
            ({ } view, true) => new((StreamImages)Array.IndexOf(Views, view)),
            (null, false) => new(Images: null),
            (_, true) => throw ItemParser.Invalid($"{View} is required when StreamEnabled is true"),
            _ => throw ItemParser.Invalid($"{View} must not be specified when StreamEnabled is false"),
        };

    /// <summary>No write can precede the stream of a new table, so it is settled from the start.</summary>
    public static ImmutableArray<ItemStream> OfNewTable(Fields request, TableMode mode, DynamoScope scope) =>
        In(request)?.Images is { } images && New(images, mode, [], scope) is var stream ? [stream with { SettledAt = stream.CreatedAt }] : [];

    public static void Describe(DynamoTable table, DynamoScope scope, JsonObject description)
    {
        if (table.Definition.OpenStream is { } open)
        {
            description[Specification] = new JsonObject { ["StreamEnabled"] = true, [View] = ViewOf(open) };
        }

        if (DynamoStream.AllOf(table).LastOrDefault() is { } latest)
        {
            (description["LatestStreamLabel"], description["LatestStreamArn"]) = (latest.Label, latest.ArnIn(scope.Region));
        }
    }

    /// <summary>Returns the table's streams after the change.</summary>
    public ImmutableArray<ItemStream> ApplyTo(DynamoTable table, DynamoScope scope)
    {
        var streams = table.Definition.Streams;
        return (Images, table.Definition.OpenStream) switch
        {
            (null, null) => throw DynamoException.Validation($"Table has no stream to disable: TableName: {table.Name}"),
            (null, var open) => streams.Replace(open, open with { Feed = open.Feed with { IsOn = false }, SettledAt = null }),
            (_, not null) => throw DynamoException.Validation($"Table already has an enabled stream: TableName: {table.Name}"),
            ({ } images, _) => streams.Length < Limits.ItemStreamsMax
                ? streams.Add(New(images, table.Mode, streams, scope))
                : throw DynamoException.LimitExceeded($"A table can have at most {Limits.ItemStreamsMax} streams, counting those that were disabled in the last 24 hours"),
        };
    }

    private static ItemStream New(StreamImages images, TableMode mode, ImmutableArray<ItemStream> earlier, DynamoScope scope)
    {
        var created = earlier.Select(static stream => stream.CreatedAt.ToUnixTimeMilliseconds() + 1).Append(scope.Now.ToUnixTimeMilliseconds()).Max();
        return mode == TableMode.Global
            ? new ItemStream(DateTimeOffset.FromUnixTimeMilliseconds(created), images)
            : throw DynamoException.NotSupported(
                $"{Specification} on {(mode == TableMode.Regional ? "a" : "an")} {mode.ToString().ToLowerInvariant()} table",
                "a stream needs the order of a global table's log");
    }
}
