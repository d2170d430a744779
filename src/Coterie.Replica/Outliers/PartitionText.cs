using System.Buffers.Binary;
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
            // Each component has a length prefix and one trailing byte.
            if (key.Length < sizeof(ushort) || BinaryPrimitives.ReadUInt16BigEndian(key) is var length && key.Length <= sizeof(ushort) + length)
            {
                break;
            }

            parts.Add($"{column.Name} = {LoggedValue.Of(column.Type, key.Slice(sizeof(ushort), length))}");
            key = key[(sizeof(ushort) + length + 1)..];
        }

        return Cut(string.Join(", ", parts));
    }

    private static string Cut(string text) => text.Length <= Limits.TraceTextMax ? text : $"{text.AsSpan(0, Limits.TraceTextMax)}...";
}
