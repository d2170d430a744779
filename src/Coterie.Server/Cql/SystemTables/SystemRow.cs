using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>A system table row, as values by column name; missing columns are null. Encoded like a row from a replica.</summary>
internal sealed class SystemRow
{
    private static readonly WriteTimestamp Written = new(0);

    private readonly Dictionary<string, byte[]> _values = new(StringComparer.Ordinal);

    /// <summary>Sets a column; null leaves it null.</summary>
    public byte[]? this[string column]
    {
        set
        {
            if (value is not null)
            {
                _values[column] = value;
            }
        }
    }

    public ReadOnlyMemory<byte> PartitionKey(TableSchema table)
    {
        if (table.PartitionKey.Length == 1)
        {
            return _values[table.PartitionKey[0].Name];
        }

        var key = new ArrayBufferWriter<byte>();
        foreach (var column in table.PartitionKey)
        {
            CompositeKey.WritePart(key, _values[column.Name]);
        }

        return key.WrittenMemory;
    }

    public RowEntry Encode(TableSchema table)
    {
        var key = new ArrayBufferWriter<byte>();
        EntryKey.BeginRow(key);
        foreach (var column in table.Clustering)
        {
            EntryKey.WriteClustering(column, _values[column.Name], key);
        }

        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        writer.Marker(new Cell { Kind = CellKind.Plain, Timestamp = Written });
        foreach (var column in table.Regulars)
        {
            if (_values.TryGetValue(column.Name, out var value))
            {
                writer.SimpleColumn(column.Id, new Cell { Kind = CellKind.Plain, Timestamp = Written, Value = value });
            }
        }

        writer.Finish();
        Check.Request(_values.Keys.All(name => table.Column(name) is not null), "a system row has only columns of its table");
        return new RowEntry(key.WrittenMemory, row.WrittenMemory);
    }
}
