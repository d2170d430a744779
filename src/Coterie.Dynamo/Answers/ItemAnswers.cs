using System.Text.Json;
using Coterie.Dynamo.Plans;
using Coterie.Model.Items;
using Coterie.Model.Pooling;

namespace Coterie.Dynamo.Answers;

/// <summary>The outcome of one part of a batch.</summary>
/// <param name="Item">The item that a read found, or null.</param>
/// <param name="IsProcessed">False if the client must retry this part.</param>
public readonly record struct BatchPart(Item? Item, bool IsProcessed);

/// <summary>Builds the responses of item operations.</summary>
public static class ItemAnswers
{
    /// <summary>A batch's response grows while the heap has room for this many times its size, so that its buffer can double.</summary>
    private const int RoomFactor = 3;

    public static DynamoAnswer Answer(this GetPlan plan, Item? item) => DynamoAnswer.Of(writer =>
    {
        if (item is not null)
        {
            writer.WriteItem("Item", plan.Read.Project(item));
        }

        ConsumedCapacity.Write(writer, plan, ConsumedCapacity.OfRead(plan.Read, item));
    });

    /// <param name="before">The item before the write. Null if it did not exist or was not read.</param>
    public static DynamoAnswer Answer(this WritePlan plan, Item? before, Item? after) => DynamoAnswer.Of(writer =>
    {
        var returned = plan.Action.Returned(before, after);
        if (plan.IsOfStatements)
        {
            WriteItems(writer, "Items", returned is null ? [] : [returned]);
        }
        else if (returned is not null)
        {
            writer.WriteItem("Attributes", returned);
        }

        ConsumedCapacity.Write(writer, plan, ConsumedCapacity.OfWrite(plan.Action.Table, before, after));
        CollectionMetrics.Write(writer, plan);
    });

    public static DynamoAnswer Answer(this Page page) => DynamoAnswer.Of(writer =>
    {
        if (page.Plan.Project is not null)
        {
            WriteItems(writer, "Items", page.Items);
        }

        writer.WriteNumber("Count", page.Count);
        writer.WriteNumber("ScannedCount", page.Scanned);
        if (page.LastKey is { } last)
        {
            writer.WriteItem("LastEvaluatedKey", last);
        }

        ConsumedCapacity.Write(writer, page.Plan, ConsumedCapacity.OfPage(page));
    });

    /// <summary>Builds the response. Items that would make it too large for DynamoDB or for the heap are left unprocessed.</summary>
    public static DynamoAnswer Answer(this BatchGetPlan plan, IReadOnlyList<BatchPart> parts) => DynamoAnswer.Of(writer =>
    {
        var bytes = 0;
        var all = plan.Reads.Zip(parts, (read, part) => (Read: read, part.Item, IsProcessed: part.IsProcessed && (bytes += part.Item?.Size ?? 0) <= DynamoLimits.BatchAnswerBytesMax)).ToList();
        writer.WriteStartObject("Responses");
        foreach (var table in Enumerable.Range(0, all.Count).GroupBy(place => all[place].Read.Named))
        {
            writer.WriteStartArray(table.Key);
            foreach (var place in table.Where(place => all[place] is { IsProcessed: true, Item: not null }))
            {
                var (read, item, _) = all[place];
                if (HeapRoom.Has(RoomFactor * (writer.BytesCommitted + writer.BytesPending)))
                {
                    writer.WriteItem(read.Project(item!));
                }
                else
                {
                    all[place] = (read, item, IsProcessed: false);
                }
            }

            writer.WriteEndArray();
        }

        writer.WriteEndObject();
        writer.WriteStartObject("UnprocessedKeys");
        foreach (var table in all.Where(static one => !one.IsProcessed).GroupBy(static one => one.Read.Named))
        {
            writer.WriteStartObject(table.Key);
            WriteItems(writer, "Keys", table.Select(static one => one.Read.Key.Attributes));
            foreach (var (name, value) in plan.TableParameters[table.Key])
            {
                writer.WritePropertyName(name);
                value!.WriteTo(writer);
            }

            writer.WriteEndObject();
        }

        writer.WriteEndObject();
        ConsumedCapacity.WriteAll(writer, plan, all.Where(static one => one.IsProcessed).SelectMany(static one => ConsumedCapacity.OfRead(one.Read, one.Item)));
    });

    public static DynamoAnswer Answer(this BatchWritePlan plan, IReadOnlyList<BatchPart> parts) => DynamoAnswer.Of(writer =>
    {
        writer.WriteStartObject("UnprocessedItems");
        foreach (var table in plan.Actions.Where((_, place) => !parts[place].IsProcessed).GroupBy(static action => action.Table.Name))
        {
            writer.WriteStartArray(table.Key);
            foreach (var action in table)
            {
                writer.WriteStartObject();
                writer.WriteStartObject(action.Item is null ? "DeleteRequest" : "PutRequest");
                writer.WriteItem(action.Item is null ? "Key" : "Item", action.Item ?? action.Key.Attributes);
                writer.WriteEndObject();
                writer.WriteEndObject();
            }

            writer.WriteEndArray();
        }

        writer.WriteEndObject();
        ConsumedCapacity.WriteAll(writer, plan, plan.Actions.Where((_, place) => parts[place].IsProcessed).SelectMany(UnitsConsumedBy));
        CollectionMetrics.WriteAll(writer, plan);
    });

    public static DynamoAnswer Answer(this TransactGetPlan plan, IReadOnlyList<Item?> items) => DynamoAnswer.Of(writer =>
    {
        if (items.Sum(static item => item?.Size ?? 0) > DynamoLimits.TransactionBytesMax)
        {
            throw DynamoException.Validation("The items of a transaction cannot be larger than 4 MB together");
        }

        writer.WriteStartArray("Responses");
        foreach (var (read, item) in plan.Reads.Zip(items))
        {
            writer.WriteStartObject();
            if (item is not null && read.Project(item) is { Count: > 0 } shown)
            {
                writer.WriteItem("Item", shown);
            }

            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        ConsumedCapacity.WriteAll(writer, plan, plan.Reads.Zip(items, ConsumedCapacity.OfRead).SelectMany(static spent => spent));
    });

    public static DynamoAnswer Answer(this TransactWritePlan plan) => DynamoAnswer.Of(writer =>
    {
        if (plan.IsOfStatements)
        {
            WriteItems(writer, "Responses", []);
        }

        ConsumedCapacity.WriteAll(writer, plan, plan.Actions.SelectMany(UnitsConsumedBy));
        CollectionMetrics.WriteAll(writer, plan);
    });

    /// <summary>Estimates the consumed capacity from the request alone, without the previous item.</summary>
    private static IEnumerable<ConsumedUnits> UnitsConsumedBy(ItemAction action) => ConsumedCapacity.OfWrite(action.Table, before: null, action.Item);

    internal static void WriteItems(Utf8JsonWriter writer, string property, IEnumerable<Item> items)
    {
        writer.WriteStartArray(property);
        foreach (var item in items)
        {
            writer.WriteItem(item);
        }

        writer.WriteEndArray();
    }
}
