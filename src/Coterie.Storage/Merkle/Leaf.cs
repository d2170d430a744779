using System.Buffers.Binary;
using Coterie.Model.Rows;

namespace Coterie.Storage.Merkle;

/// <summary>
/// A Merkle tree leaf: the entries of one table from its start key to the next leaf's. It changes only under the leaves' lock. Other
/// threads hold that too, or compare <see cref="LastBatch"/> before and after reading.
/// </summary>
public sealed class Leaf(byte[] start, LeafRecord record)
{
    /// <summary>The totals of the index that the leaf is in; null before it is added and after it is replaced.</summary>
    private LeafTotals? _totals;

    /// <summary>The leaf's inclusive lower bound. For a table's first leaf, it is just the table's storage id.</summary>
    public byte[] Start { get; } = start;

    /// <summary>The record as of the last durable batch.</summary>
    public LeafRecord Record
    {
        get;
        internal set
        {
            _totals?.Remove(field);
            field = value;
            _totals?.Add(field);
        }
    } = record;

    /// <summary>The number of the last batch that wrote to the leaf; 0 if none has since the node started.</summary>
    public long LastBatch { get; internal set; }

    /// <summary>Whether the leaf is in its index and not being replaced. For optimistic writes, on the writer loop.</summary>
    public bool IsCurrent => IsInIndex && !IsBeingReplaced;

    /// <inheritdoc cref="LeafView.AwaitsCheck"/>
    internal bool AwaitsCheck { get; set; }

    internal bool IsInIndex => _totals is not null;

    internal bool IsQueuedToRehash { get; set; }

    /// <summary>Whether the leaf is one of the <see cref="HotLeaves"/>.</summary>
    internal bool IsHot { get; set; }

    /// <summary>How many batches in a row have written the leaf again without a pause, up to the number that makes it hot.</summary>
    internal ushort Repeats { get; set; }

    /// <summary>True if the batch being written replaces the leaf.</summary>
    internal bool IsBeingReplaced { get; set; }

    /// <summary>The leaf's position in <see cref="LeafChanges"/>; negative unless the batch being written changes it.</summary>
    internal int ChangeAt { get; set; } = -1;

    /// <summary>Like <see cref="LeafSum.OldestPurgeable"/>, but only for data written since the current scan of the leaf began.</summary>
    internal long OldestNoted { get; set; } = long.MaxValue;

    /// <summary>The token in <see cref="Start"/>. Lookups compare it before the full key, since most leaves differ in it.</summary>
    internal ulong Prefix { get; } = PrefixOf(start);

    internal static ulong PrefixOf(ReadOnlySpan<byte> key) =>
        key.Length >= sizeof(uint) + sizeof(ulong) ? BinaryPrimitives.ReadUInt64BigEndian(key[sizeof(uint)..]) : 0;

    /// <summary>Whether an entry with this key belongs at the start of a further leaf.</summary>
    internal bool IsSplitBy(ReadOnlySpan<byte> key, int bits) =>
        EntryHash.StartsLeaf(EntryHash.OfKey(key), bits) && !key.SequenceEqual(Start);

    /// <summary>Counts the leaf in these totals instead of its present ones.</summary>
    internal void MoveTo(LeafTotals? totals)
    {
        _totals?.Remove(Record);
        _totals = totals;
        _totals?.Add(Record);
    }

    /// <summary>Compares the leaf's start with a key: negative if the start is before it, zero if equal, positive if after.</summary>
    internal int CompareStartTo(ulong prefix, ReadOnlySpan<byte> key)
    {
        var order = Prefix.CompareTo(prefix);
        return order != 0 ? order : Start.AsSpan().SequenceCompareTo(key);
    }
}
