using System.Buffers.Binary;

namespace Coterie.Storage.Merkle;

/// <summary>Finds the tables that have rows, with one seek per table.</summary>
internal static class TablesOnDisk
{
    /// <summary>A table counts as having rows if its seek meets damage. Otherwise its Merkle tree would say that it is empty.</summary>
    public static IEnumerable<uint> Of(IStorageEngine engine)
    {
        for (var from = (byte[])[]; TableFrom(engine, from) is { } table; from = MerkleLeaves.EndOfTable(table))
        {
            yield return table;
        }
    }

    private static uint? TableFrom(IStorageEngine engine, byte[] lower)
    {
        try
        {
            using var cursor = engine.Scan(StorageArea.Data, lower, [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
            return cursor.MoveNext() ? BinaryPrimitives.ReadUInt32BigEndian(cursor.Key) : null;
        }
        catch (StorageCorruptException)
        {
            return lower.Length == 0 ? 0 : BinaryPrimitives.ReadUInt32BigEndian(lower);
        }
    }
}
