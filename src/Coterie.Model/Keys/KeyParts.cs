using System.Buffers;
using Coterie.Model.Schema;

namespace Coterie.Model.Keys;

/// <summary>Extracts the values of key columns from a table's partition and row keys. A result is valid until the next call.</summary>
public sealed class KeyParts(TableSchema table)
{
    private readonly ArrayBufferWriter<byte> _value = new(64);

    public ReadOnlySpan<byte> OfPartition(ReadOnlySpan<byte> partitionKey, int position) => CompositeKey.PartAt(partitionKey, table.PartitionKey.Length, position);

    public ReadOnlySpan<byte> OfRow(ReadOnlySpan<byte> entryKey, int position)
    {
        var rest = entryKey[1..];
        for (var i = 0; ; i++)
        {
            _value.ResetWrittenCount();
            rest = rest[EntryKey.ReadClustering(table.Clustering[i], rest, _value)..];
            if (i == position)
            {
                return _value.WrittenSpan;
            }
        }
    }
}
