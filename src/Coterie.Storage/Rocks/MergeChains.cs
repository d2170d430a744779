using System.IO.Hashing;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Detects hot rows that build up long chains of merge operands, which every read must fold. It is lossy: keys share slots, and a rarely
/// written key loses its slot. A lost count costs time, never data.
/// </summary>
/// <remarks>
/// RocksDB's <c>max_successive_merges</c> counts operands with a memtable lookup per merge. That took 22 % of the work of three nodes under
/// writes to a million rows, almost none of which had a chain.
/// </remarks>
internal sealed class MergeChains
{
    /// <summary>The chain length at which folding is worthwhile.</summary>
    public const int HeightMax = 8;

    private const int Slots = 1 << 16;

    private readonly Chain[] _slots = new Chain[Slots];

    /// <summary>Counts one merge operand for the key. Returns true if the key's operands should now be folded into one value; <paramref name="bytes"/> is the
    /// total size of the operands since the last fold.</summary>
    public bool Add(ReadOnlySpan<byte> key, int operandBytes, out uint bytes)
    {
        var hash = XxHash3.HashToUInt64(key);
        var tag = (uint)(hash >> 32);
        ref var chain = ref _slots[hash % Slots];
        if (chain.Tag != tag)
        {
            chain = new Chain { Tag = tag };
        }

        bytes = chain.Bytes = (uint)Math.Min((ulong)chain.Bytes + (uint)operandBytes, uint.MaxValue);
        if (++chain.Height < HeightMax)
        {
            return false;
        }

        chain.Height = 0;
        return bytes >= chain.BytesMin;
    }

    /// <summary>Records that the key's chain has been folded.</summary>
    /// <param name="least">The operand bytes that must arrive before another fold is worthwhile.</param>
    public void Folded(ReadOnlySpan<byte> key, uint least)
    {
        ref var chain = ref SlotOf(key);
        chain.Bytes = 0;
        chain.BytesMin = least;
    }

    /// <summary>Postpones folding a large row until it has received the given number of operand bytes, which makes rewriting it worthwhile.</summary>
    public void Postponed(ReadOnlySpan<byte> key, uint least) => SlotOf(key).BytesMin = least;

    private ref Chain SlotOf(ReadOnlySpan<byte> key) => ref _slots[XxHash3.HashToUInt64(key) % Slots];

    /// <summary>The counts of one key. They lie together, so that a write waits for memory only once.</summary>
    private struct Chain
    {
        /// <summary>The high bits of the key's hash.</summary>
        public uint Tag;
        public int Height;
        public uint Bytes;

        /// <summary>The operand bytes that a large row must receive before it is checked again, since a check folds all of it.</summary>
        public uint BytesMin;
    }
}
