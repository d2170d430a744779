using System.Text.Json;
using Coterie.Dynamo.Plans;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Answers;

/// <summary>
/// Writes ItemCollectionMetrics for the partitions that a write touched, if requested and the table has a local index. Partitions are not
/// measured individually, so the upper bound is the table's size estimate.
/// </summary>
internal static class CollectionMetrics
{
    private const string Property = "ItemCollectionMetrics";
    private const int GigabyteShift = 30;

    public static void Write(Utf8JsonWriter writer, WritePlan plan)
    {
        foreach (var action in Reported(plan))
        {
            writer.WritePropertyName(Property);
            WriteOne(writer, plan, action);
        }
    }

    /// <summary>Writes the metrics of a batch or transaction, grouped by table.</summary>
    public static void WriteAll(Utf8JsonWriter writer, WritesPlan plan)
    {
        if (Reported(plan) is not { Length: > 0 } actions)
        {
            return;
        }

        writer.WriteStartObject(Property);
        foreach (var table in actions.GroupBy(static action => action.Table.Name))
        {
            writer.WriteStartArray(table.Key);
            foreach (var action in table)
            {
                WriteOne(writer, plan, action);
            }

            writer.WriteEndArray();
        }

        writer.WriteEndObject();
    }

    /// <summary>Returns the actions to report, one per partition.</summary>
    private static ItemAction[] Reported(WritesPlan plan) => plan.SizeOf is null ? []
        : [.. plan.Actions.Where(static action => action.Kind != ActionKind.Check && action.Table.Indexes.Any(static index => !index.Definition.IsGlobal))
            .DistinctBy(static action => action.Key.Row, Tables.RowKey.ByPartition)];

    private static void WriteOne(Utf8JsonWriter writer, WritesPlan plan, ItemAction action)
    {
        writer.WriteStartObject();
        writer.WriteItem("ItemCollectionKey", action.Key.Attributes.Where(name => name == action.Table.Key.Hash.Name));
        writer.WriteStartArray("SizeEstimateRangeGB");
        writer.WriteNumberValue(0);
        writer.WriteNumberValue((plan.SizeOf!(action.Table.Schema).Bytes >> GigabyteShift) + 1);
        writer.WriteEndArray();
        writer.WriteEndObject();
    }
}
