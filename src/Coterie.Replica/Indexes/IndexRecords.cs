using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Replica.Indexes;

/// <summary>
/// Stores each index's build progress. The records share the entries' storage area, under the unused storage id 0, so that clearing the
/// area clears them too. The key is 0 and the index's id; the value is the data key to continue from, or empty when built.
/// </summary>
internal static class IndexRecords
{
    public static byte[] KeyOf(uint index)
    {
        var key = new byte[2 * sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(sizeof(uint)), index);
        return key;
    }

    /// <summary>Reads the build progress of all indexes, by index id.</summary>
    public static Dictionary<uint, byte[]> Read(IStorageEngine engine)
    {
        var records = new Dictionary<uint, byte[]>();
        if (engine.Format < StorageAreas.IndexesSince)
        {
            return records;
        }

        var own = KeyRange.Of(default);
        using var cursor = engine.Scan(StorageArea.Indexes, own.Lower, own.Upper, reverse: false);
        while (cursor.MoveNext())
        {
            records.Add(BinaryPrimitives.ReadUInt32BigEndian(cursor.Key[sizeof(uint)..]), cursor.Value.ToArray());
        }

        return records;
    }

    /// <summary>The ids of the indexes that have entries on this node, with or without a progress record.</summary>
    public static List<uint> WithEntries(IStorageEngine engine)
    {
        var found = new List<uint>();
        for (uint next = 1; next != uint.MaxValue;)
        {
            using var cursor = engine.Scan(StorageArea.Indexes, KeyRange.Of(new(next)).Lower, KeyRange.Of(new(uint.MaxValue - 1)).Upper, reverse: false);
            if (!cursor.MoveNext())
            {
                break;
            }

            found.Add(BinaryPrimitives.ReadUInt32BigEndian(cursor.Key));
            next = found[^1] + 1;
        }

        return found;
    }
}
