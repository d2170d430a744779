using System.Text.Json;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Answers;

/// <summary>Capacity units consumed by a table or one of its indexes.</summary>
/// <param name="Index">Null for the table itself.</param>
internal readonly record struct ConsumedUnits(DynamoTable Table, DynamoIndex? Index, double Units);

/// <summary>
/// Computes the capacity units that DynamoDB would charge: one per 4 KB read (half if eventually consistent) and one per 1 KB written.
/// Table units count double in a transaction. Nothing is computed unless the request asks for it.
/// </summary>
internal static class ConsumedCapacity
{
    private const string Property = "ConsumedCapacity";

    public static IEnumerable<ConsumedUnits> OfRead(ItemRead read, Item? item)
    {
        yield return new ConsumedUnits(read.Table, null, ReadUnits(item?.Size ?? 0, read.IsConsistent));
    }

    /// <summary>Returns a page's read units. An index is charged for the projected attributes, and its table for each item fetched.</summary>
    public static IEnumerable<ConsumedUnits> OfPage(Page page)
    {
        var (table, index, _, isConsistent) = page.Plan;
        yield return new ConsumedUnits(table, index, ReadUnits(index is null ? page.Bytes : page.Read.Sum(item => index.Project(item).Size), isConsistent));
        if (page.Plan.Fetches)
        {
            yield return new ConsumedUnits(table, null, page.Read.Sum(item => ReadUnits(item.Size, isConsistent)));
        }
    }

    /// <summary>Returns a write's units. Each index is charged once if its projected attributes changed, and twice if its key changed.</summary>
    public static IEnumerable<ConsumedUnits> OfWrite(DynamoTable table, Item? before, Item? after)
    {
        yield return new ConsumedUnits(table, null, Math.Max(1, Math.Max(WriteUnits(before), WriteUnits(after))));
        foreach (var index in table.Indexes)
        {
            var (old, next) = (index.Has(before) ? index.Project(before) : null, index.Has(after) ? index.Project(after) : null);
            if (!Equals(old, next))
            {
                var hasMoved = !Equals(old?.Where(index.IsKey), next?.Where(index.IsKey));
                yield return new ConsumedUnits(table, index, hasMoved ? WriteUnits(old) + WriteUnits(next) : Math.Max(WriteUnits(old), WriteUnits(next)));
            }
        }
    }

    /// <summary>Writes the consumed capacity of a single-table request.</summary>
    public static void Write(Utf8JsonWriter writer, DynamoPlan plan, IEnumerable<ConsumedUnits> parts)
    {
        if (plan.Report != CapacityReport.None)
        {
            writer.WritePropertyName(Property);
            WriteTable(writer, plan, parts);
        }
    }

    /// <summary>Writes the consumed capacity of a multi-table request, summed by table.</summary>
    public static void WriteAll(Utf8JsonWriter writer, DynamoPlan plan, IEnumerable<ConsumedUnits> parts)
    {
        if (plan.Report == CapacityReport.None)
        {
            return;
        }

        writer.WriteStartArray(Property);
        foreach (var table in parts.GroupBy(static part => part.Table))
        {
            WriteTable(writer, plan, table);
        }

        writer.WriteEndArray();
    }

    private static double ReadUnits(int bytes, bool isConsistent) => Math.Max(1, Math.Ceiling(bytes / 4096.0)) / (isConsistent ? 1 : 2);

    private static double WriteUnits(Item? item) => Math.Ceiling((item?.Size ?? 0) / 1024.0);

    private static void WriteTable(Utf8JsonWriter writer, DynamoPlan plan, IEnumerable<ConsumedUnits> spent)
    {
        // Only transactions report whether their units are read units or write units.
        var kind = plan is TransactGetPlan ? "ReadCapacityUnits" : plan is TransactWritePlan ? "WriteCapacityUnits" : null;
        var parts = spent.ToList();
        writer.WriteStartObject();
        writer.WriteString("TableName", parts[0].Table.Name);
        WriteSum(parts);
        if (plan.Report == CapacityReport.Indexes)
        {
            WritePart("Table", parts.Where(static part => part.Index is null));
            foreach (var indexes in parts.Where(static part => part.Index is not null).GroupBy(static part => part.Index!.Definition.IsGlobal))
            {
                writer.WriteStartObject(indexes.Key ? "GlobalSecondaryIndexes" : "LocalSecondaryIndexes");
                foreach (var index in indexes.GroupBy(static part => part.Index!.Definition.Name))
                {
                    WritePart(index.Key, index);
                }

                writer.WriteEndObject();
            }
        }

        writer.WriteEndObject();

        void WritePart(string name, IEnumerable<ConsumedUnits> some)
        {
            writer.WriteStartObject(name);
            WriteSum(some);
            writer.WriteEndObject();
        }

        void WriteSum(IEnumerable<ConsumedUnits> some)
        {
            var units = some.Sum(part => kind is not null && part.Index is null ? 2 * part.Units : part.Units);
            writer.WriteNumber("CapacityUnits", units);
            if (kind is not null)
            {
                writer.WriteNumber(kind, units);
            }
        }
    }
}
