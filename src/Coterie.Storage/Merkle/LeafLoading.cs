using System.Buffers.Binary;
using Microsoft.Extensions.Logging;

namespace Coterie.Storage.Merkle;

/// <summary>Loads the Merkle leaf records at startup. A damaged record is not fatal: its leaf is hashed again later.</summary>
internal sealed partial class LeafLoading(IStorageEngine engine, ILogger logger)
{
    /// <summary>The number of records that could not be decoded.</summary>
    public long Damaged { get; private set; }

    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    public void Load(SortedDictionary<uint, LeafIndex> tables)
    {
        var leaves = new List<Leaf>();
        var table = 0u;
        using var cursor = engine.ScanOnce(StorageArea.Trees, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF]);
        while (cursor.MoveNext())
        {
            var next = BinaryPrimitives.ReadUInt32BigEndian(cursor.Key);
            if (next != table && leaves.Count > 0)
            {
                tables[table] = new LeafIndex(table, leaves);
                leaves.Clear();
            }

            table = next;
            leaves.Add(new Leaf(cursor.Key.ToArray(), Decode(cursor.Key, cursor.Value)));
        }

        if (leaves.Count > 0)
        {
            tables[table] = new LeafIndex(table, leaves);
        }

        LoadTablesWithoutLeaves(tables);
    }

    /// <summary>
    /// Finds tables that have rows but no leaf record, which is written only once a leaf has been hashed.
    /// </summary>
    private void LoadTablesWithoutLeaves(SortedDictionary<uint, LeafIndex> tables)
    {
        var empty = tables.Keys.ToHashSet();
        foreach (var one in TablesOnDisk.Of(engine))
        {
            tables.TryAdd(one, new LeafIndex(one, []));
            empty.Remove(one);
        }

        // Up to 0.10.0, a node that gave up a table's whole ring kept the hashes of the removed rows.
        foreach (var leaf in empty.SelectMany(table => tables[table].All()).Where(static leaf => leaf.Record.Sum.Count > 0))
        {
            leaf.Record = leaf.Record with { State = LeafState.Unknown };
        }
    }

    private LeafRecord Decode(ReadOnlySpan<byte> start, ReadOnlySpan<byte> record)
    {
        try
        {
            return LeafRecord.Read(record);
        }
        catch (MalformedDataException exception)
        {
            Damaged++;
            LogDamaged(Convert.ToHexString(start), exception.Message);
            return LeafRecord.Dirty();
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The record of the leaf at {Start} is damaged; the rows that it covers will be read again. {Reason}")]
    private partial void LogDamaged(string start, string reason);
}
