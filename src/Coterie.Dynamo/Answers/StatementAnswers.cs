using System.Text.Json;
using Coterie.Dynamo.Plans;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Answers;

/// <summary>The outcome of one statement of a batch.</summary>
/// <param name="Before">The item that a read found, or the item before a write.</param>
/// <param name="Error">Null if the statement succeeded.</param>
public readonly record struct StatementOutcome(Item? Before, Item? After, DynamoException? Error);

/// <summary>Builds the responses to a PartiQL SELECT and to a batch of statements.</summary>
public static class StatementAnswers
{
    public static DynamoAnswer Answer(this SelectPlan plan, IReadOnlyList<Page> pages) => DynamoAnswer.Of(writer =>
    {
        ItemAnswers.WriteItems(writer, "Items", pages.SelectMany(static page => page.Items));
        if (plan.End(pages) is { } next)
        {
            writer.WriteString("NextToken", next.Encode());
            writer.WriteItem("LastEvaluatedKey", pages[^1].LastKey!);
        }

        ConsumedCapacity.Write(writer, plan, pages.SelectMany(ConsumedCapacity.OfPage));
    });

    public static DynamoAnswer Answer(this StatementBatchPlan plan, IReadOnlyList<StatementOutcome> outcomes) => DynamoAnswer.Of(writer =>
    {
        writer.WriteStartArray("Responses");
        foreach (var (statement, outcome) in plan.Statements.Zip(outcomes))
        {
            WriteResponse(writer, statement, outcome);
        }

        writer.WriteEndArray();
        ConsumedCapacity.WriteAll(writer, plan, plan.Statements.Zip(outcomes, UnitsConsumedBy).SelectMany(static units => units));
    });

    private static void WriteResponse(Utf8JsonWriter writer, BatchStatement statement, StatementOutcome outcome)
    {
        var (before, after, error) = outcome;
        writer.WriteStartObject();
        if (statement.Table is { } table)
        {
            writer.WriteString("TableName", table.Name);
        }

        if (error is not null)
        {
            writer.WritePropertyName("Error");
            DynamoAnswer.WriteReason(writer, error);
        }
        else if ((statement.Read is { } read && before is not null ? read.Project(before) : statement.Action?.Returned(before, after)) is { Count: > 0 } item)
        {
            writer.WriteItem("Item", item);
        }

        writer.WriteEndObject();
    }

    private static IEnumerable<ConsumedUnits> UnitsConsumedBy(BatchStatement statement, StatementOutcome outcome) =>
        statement.Read is { } read ? ConsumedCapacity.OfRead(read, outcome.Before)
        : statement.Action is { } action ? ConsumedCapacity.OfWrite(action.Table, outcome.Before, outcome.After)
        : [];
}
