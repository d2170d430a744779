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
    private const int TagBits = 24;
    private const uint TagMask = (1u << TagBits) - 1;

    // Each slot holds the key's tag in its high bits and the chain length in its low byte.
    private readonly uint[] _slots = new uint[Slots];
    private readonly uint[] _bytes = new uint[Slots];

    // The operand bytes that a large row must receive before it is checked again, because a check folds the whole row.
    private readonly uint[] _least = new uint[Slots];

    /// <summary>Counts one merge operand for the key. Returns true if the key's operands should now be folded into one value; <paramref name="bytes"/> is the
    /// total size of the operands since the last fold.</summary>
    public bool Add(ReadOnlySpan<byte> key, int operandBytes, out uint bytes)
    {
        var hash = XxHash3.HashToUInt64(key);
        var index = (int)(hash % Slots);
        var tag = (uint)(hash >> (64 - TagBits)) & TagMask;
        ref var slot = ref _slots[index];
        if (slot >> 8 != tag)
        {
            slot = tag << 8;
            _bytes[index] = _least[index] = 0;
        }

        slot++;
        bytes = _bytes[index] = (uint)Math.Min((ulong)_bytes[index] + (uint)operandBytes, uint.MaxValue);
        if ((slot & 0xFF) < HeightMax)
        {
            return false;
        }

        slot = tag << 8;
        return bytes >= _least[index];
    }

    /// <summary>Records that the key's chain has been folded.</summary>
    /// <param name="least">The operand bytes that must arrive before another fold is worthwhile.</param>
    public void Folded(ReadOnlySpan<byte> key, uint least)
    {
        var index = (int)(XxHash3.HashToUInt64(key) % Slots);
        _bytes[index] = 0;
        _least[index] = least;
    }

    /// <summary>Postpones folding a large row until it has received the given number of operand bytes, which makes rewriting it worthwhile.</summary>
    public void Postponed(ReadOnlySpan<byte> key, uint least) => _least[(int)(XxHash3.HashToUInt64(key) % Slots)] = least;
}
