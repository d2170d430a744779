using System.Text.Json;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;

namespace Coterie.Dynamo.Answers;

/// <summary>The units that DynamoDB would count for the items of a request: one for each 4 KB read, half as many if any replica may answer, and one for each 1 KB written. Writes to indexes are not counted.</summary>
internal static class ConsumedCapacity
{
    private const string Property = "ConsumedCapacity";
    private const string Units = "CapacityUnits";

    public static double OfRead(int bytes, bool isConsistent) => Math.Max(1, Math.Ceiling(bytes / 4096.0)) / (isConsistent ? 1 : 2);

    public static double OfWrite(int bytes) => Math.Max(1, Math.Ceiling(bytes / 1024.0));

    /// <param name="index">The one that was read; null: the table itself was used.</param>
    public static void Write(Utf8JsonWriter writer, DynamoPlan plan, DynamoTable table, Func<double> units, DynamoIndex? index = null)
    {
        if (plan.Report != CapacityReport.None)
        {
            writer.WritePropertyName(Property);
            WriteOne(writer, plan, table, units(), index);
        }
    }

    /// <summary>Summed by table.</summary>
    public static void WriteAll(Utf8JsonWriter writer, DynamoPlan plan, IEnumerable<(DynamoTable Table, double Units)> parts)
    {
        if (plan.Report == CapacityReport.None)
        {
            return;
        }

        writer.WriteStartArray(Property);
        foreach (var table in parts.GroupBy(static part => part.Table))
        {
            WriteOne(writer, plan, table.Key, table.Sum(static part => part.Units), null);
        }

        writer.WriteEndArray();
    }

    private static void WriteOne(Utf8JsonWriter writer, DynamoPlan plan, DynamoTable table, double units, DynamoIndex? index)
    {
        writer.WriteStartObject();
        writer.WriteString("TableName", table.Name);
        writer.WriteNumber(Units, units);
        if (plan.Report == CapacityReport.Indexes)
        {
            WritePart(writer, "Table", index is null ? units : 0);
            if (index is { Definition: var definition })
            {
                writer.WriteStartObject(definition.IsGlobal ? "GlobalSecondaryIndexes" : "LocalSecondaryIndexes");
                WritePart(writer, definition.Name, units);
                writer.WriteEndObject();
            }
        }

        writer.WriteEndObject();
    }

    private static void WritePart(Utf8JsonWriter writer, string name, double units)
    {
        writer.WriteStartObject(name);
        writer.WriteNumber(Units, units);
        writer.WriteEndObject();
    }
}
