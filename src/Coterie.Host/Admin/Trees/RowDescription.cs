using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Coterie.Model.Counters;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;
using Coterie.Protocol;

namespace Coterie.Host.Admin.Trees;

/// <summary>Formats stored keys and rows for display: by column, with each cell's timestamp, including tombstones. Pure.</summary>
internal static class RowDescription
{
    public const int CellsMax = 100;
    public const int TextMax = 300;

    private const int IdBytesMax = 32;

    /// <exception cref="MalformedDataException">The bytes are not a key of the table.</exception>
    public static string KeyOf(TableSchema table, byte[] key)
    {
        var partition = new ArrayBufferWriter<byte>();
        var entry = key.AsSpan(DataKey.Read(key, out _, out _, partition));
        var parts = PartitionValues(table, partition.WrittenSpan);
        if (entry.IsEmpty)
        {
            throw new MalformedDataException("a key without an entry");
        }

        return Cut((EntryKind)entry[0] switch
        {
            EntryKind.Header => $"{parts}: deletion of the whole partition",
            EntryKind.Static => $"{parts}: its static columns",
            EntryKind.RangeTombstone => $"{parts}: rows that were deleted together",
            EntryKind.Row => $"{parts}{ClusteringValues(table, entry[1..])}",
            var kind => throw new MalformedDataException($"an entry of kind {kind}"),
        });
    }

    /// <param name="now">Decides which cells have expired.</param>
    /// <exception cref="MalformedDataException">The bytes are not a valid row.</exception>
    public static RowVersionReport VersionOf(TableSchema table, byte[] key, byte[] row, DateTimeOffset now)
    {
        var cells = new List<RowCellReport>();
        var leftOut = 0;
        var seconds = now.ToUnixTimeSeconds();
        var reader = new RowReader(row);
        if (!reader.RowDeletion.IsNone)
        {
            cells.Add(new("everything written earlier", null, "deletion", Text(reader.RowDeletion.Timestamp)) { Id = "-deletion" });
        }

        if (reader.HasMarker)
        {
            var kind = reader.Marker.IsLive(seconds) ? "marker" : "expired";
            cells.Add(new("the row itself", null, kind, Text(reader.Marker.Timestamp)) { Id = "-marker" });
        }

        while (reader.MoveNext())
        {
            foreach (var cell in CellsOf(table, reader, seconds))
            {
                if (cells.Count == CellsMax)
                {
                    leftOut++;
                }
                else
                {
                    cells.Add(cell);
                }
            }
        }

        EntryHash.TryOf(key, row, out var hash);
        return new RowVersionReport(hash.ToString("x32", CultureInfo.InvariantCulture), cells, leftOut);
    }

    private static List<RowCellReport> CellsOf(TableSchema table, in RowReader reader, long nowSeconds)
    {
        var number = reader.Column;
        var column = table.Statics.Concat(table.Regulars).FirstOrDefault(column => column.Id == number);
        var name = column?.Name ?? $"a dropped column ({number.Value})";
        var id = number.Value.ToString("x4", CultureInfo.InvariantCulture);
        if (reader.Part == RowPart.SimpleColumn)
        {
            return [Cell(name, column?.Type, reader.Cell, reader.Cell.Value, nowSeconds) with { Id = id }];
        }

        if (reader.Part == RowPart.Element)
        {
            var (label, type) = ElementOf(column, reader.ElementKey);

            // A set stores each element as a key without a value.
            var value = column?.Type is SetType ? reader.ElementKey : reader.Cell.Value;
            return [Cell(name + label, type, reader.Cell, value, nowSeconds) with { Id = $"{id}/{IdOf(reader.ElementKey)}" }];
        }

        List<RowCellReport> cells = [];
        if (!reader.CollectionDeletion.IsNone)
        {
            cells.Add(new($"{name}, all earlier contents", null, "deletion", Text(reader.CollectionDeletion.Timestamp)) { Id = id });
        }

        if (column is { IsCounter: true } && SumOf(name, reader) is { } sum)
        {
            cells.Add(sum with { Id = $"{id}/" });
        }

        return cells;
    }

    /// <summary>Returns what follows the column's name in an element's name, and the type of the element's value.</summary>
    private static (string Label, CqlType? Type) ElementOf(ColumnSchema? column, ReadOnlySpan<byte> key) => column?.Type switch
    {
        MapType map => ($"[{Value(map.Key, key)}]", map.Value),
        SetType set => ($"[{Value(set.Element, key)}]", set.Element),
        ListType list => ("[…]", list.Element),
        UserType user when BinaryPrimitives.ReadUInt16BigEndian(key) is var place && place < user.Fields.Length =>
            ($".{user.Fields[place].Name}", user.Fields[place].Type),
        { } counter when column.IsCounter && key.Length == CounterElement.KeyBytes =>
            ($", part {Convert.ToHexStringLower(key[^4..])}", counter),
        _ => ($"[{Value(null, key)}]", null),
    };

    /// <summary>Adds up the parts of the counter at which the reader stands. Null if it has no live part.</summary>
    private static RowCellReport? SumOf(string name, RowReader ahead)
    {
        var (sum, newest) = (0L, WriteTimestamp.None);
        while (ahead.MoveNext() && ahead.Part == RowPart.Element)
        {
            if (ahead.Cell.Kind != CellKind.Tombstone)
            {
                sum = unchecked(sum + CounterElement.Read(ahead.Cell.Value));
                newest = ahead.Cell.Timestamp.CompareTo(newest) > 0 ? ahead.Cell.Timestamp : newest;
            }
        }

        return newest == WriteTimestamp.None ? null : new(name, sum.ToString(CultureInfo.InvariantCulture), "sum", Text(newest));
    }

    /// <summary>An element's key in hex. The end of a long key is replaced by a hash.</summary>
    private static string IdOf(ReadOnlySpan<byte> key) => key.Length <= IdBytesMax
        ? Convert.ToHexStringLower(key)
        : Convert.ToHexStringLower([.. key[..IdBytesMax], .. SHA256.HashData(key)]);

    private static RowCellReport Cell(string name, CqlType? type, Cell cell, ReadOnlySpan<byte> value, long nowSeconds) => new(
        Cut(name),
        cell.Kind == CellKind.Tombstone ? null : Cut(Value(type, value)),
        cell.Kind switch
        {
            CellKind.Plain => "value",
            CellKind.Expiring => cell.IsLive(nowSeconds) ? "expiring" : "expired",
            _ => "tombstone",
        },
        Text(cell.Timestamp));

    private static string PartitionValues(TableSchema table, ReadOnlySpan<byte> key)
    {
        if (table.PartitionKey.Length == 1)
        {
            return Value(table.PartitionKey[0].Type, key);
        }

        var values = new List<string>();
        foreach (var column in table.PartitionKey)
        {
            values.Add(CompositeKey.HasPart(key)
                ? Value(column.Type, CompositeKey.ReadPart(ref key))
                : throw new MalformedDataException("a partition key with fewer columns than the table has"));
        }

        return $"({string.Join(", ", values)})";
    }

    private static string ClusteringValues(TableSchema table, ReadOnlySpan<byte> rest)
    {
        var values = new List<string>();
        foreach (var column in table.Clustering)
        {
            var value = new ArrayBufferWriter<byte>();
            rest = rest[EntryKey.ReadClustering(column, rest, value)..];
            values.Add(Value(column.Type, value.WrittenSpan));
        }

        return string.Concat(values.Select(static value => $", {value}"));
    }

    private static string Value(CqlType? type, ReadOnlySpan<byte> value)
    {
        if (type is null)
        {
            return $"0x{Convert.ToHexStringLower(value)}";
        }

        var option = new ArrayBufferWriter<byte>();
        type.WriteOption(option);
        var reader = new BodyReader(option.WrittenMemory);
        return ValueText.Format(WireType.Read(ref reader), value.ToArray());
    }

    private static string Cut(string text) =>
        text.Length <= TextMax ? text : $"{text[..(char.IsLowSurrogate(text[TextMax]) ? TextMax - 1 : TextMax)]}…";

    private static string Text(WriteTimestamp timestamp) => timestamp.Microseconds.ToString(CultureInfo.InvariantCulture);
}
