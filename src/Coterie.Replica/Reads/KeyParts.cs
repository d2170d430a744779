using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Schema;

namespace Coterie.Replica.Reads;

/// <summary>Extracts the values of key columns from a table's partition and row keys. A result is valid until the next call.</summary>
internal sealed class KeyParts(TableSchema table)
{
    private readonly ArrayBufferWriter<byte> _value = new(64);

    public ReadOnlySpan<byte> OfPartition(ReadOnlySpan<byte> partitionKey, int position)
    {
        if (table.PartitionKey.Length == 1)
        {
            return partitionKey;
        }

        for (; position > 0; position--)
        {
            CompositeKey.ReadPart(ref partitionKey);
        }

        return CompositeKey.ReadPart(ref partitionKey);
    }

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
