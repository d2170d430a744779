using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Replica.Outliers;

/// <summary>Formats a partition key for logs: <c>id = 5, day = '2026-01-01'</c>.</summary>
internal static class PartitionText
{
    public static string Of(TableSchema table, ReadOnlySpan<byte> key)
    {
        if (table.PartitionKey is [var single])
        {
            return Cut($"{single.Name} = {LoggedValue.Of(single.Type, key)}");
        }

        var parts = new List<string>(table.PartitionKey.Length);
        foreach (var column in table.PartitionKey)
        {
            if (CompositeKey.HasPart(key))
            {
                parts.Add($"{column.Name} = {LoggedValue.Of(column.Type, CompositeKey.ReadPart(ref key))}");
            }
        }

        return Cut(string.Join(", ", parts));
    }

    private static string Cut(string text) => text.Length <= Limits.TraceTextMax ? text : $"{text.AsSpan(0, Limits.TraceTextMax)}...";
}
