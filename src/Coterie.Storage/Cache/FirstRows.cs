using System.Runtime.InteropServices;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;

namespace Coterie.Storage.Cache;

/// <summary>Reads and edits the cached start of a scan: the first stored rows of one partition, in one direction, without a gap.</summary>
/// <remarks>
/// Layout: a header, the partition's key prefix, then each row's entry key and value. The prefix, each key and each
/// value are preceded by their length.
/// </remarks>
public ref struct FirstRows
{
    /// <summary>The most bytes that are cached for one partition.</summary>
    public const int BytesMax = 16 * 1024;

    private const int HeadBytes = 4;

    private readonly ReadOnlySpan<byte> _encoded;
    private readonly Head _head;
    private int _position = HeadBytes;

    public FirstRows(ReadOnlySpan<byte> encoded)
    {
        _encoded = encoded;
        _head = MemoryMarshal.Read<Head>(encoded);
        Partition = ReadBlock();
    }

    /// <summary>Whether the partition has no further rows.</summary>
    public readonly bool IsComplete => _head.IsComplete;

    public ReadOnlySpan<byte> EntryKey { get; private set; }

    public ReadOnlySpan<byte> Row { get; private set; }

    /// <summary>The partition's data key prefix.</summary>
    internal ReadOnlySpan<byte> Partition { get; }

    /// <summary>Starts an encoding in the buffer, replacing its contents. Returns false if the key is too long.</summary>
    public static bool TryBegin(ReadOnlySpan<byte> partition, bool isReversed, PooledBuffer destination)
    {
        if (partition.Length > BytesMax / 2)
        {
            return false;
        }

        destination.Truncate(0);
        MemoryMarshal.Write(destination.GetSpan(HeadBytes), new Head { IsReversed = isReversed });
        destination.Advance(HeadBytes);
        WriteBlock(partition, destination);
        return true;
    }

    /// <summary>Appends the next row. Returns false if it does not fit.</summary>
    public static bool TryAppend(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row, PooledBuffer destination, int bytesMax = BytesMax)
    {
        if (destination.Length + (2 * sizeof(ushort)) + entryKey.Length + row.Length > bytesMax)
        {
            return false;
        }

        WriteBlock(entryKey, destination);
        WriteBlock(row, destination);
        HeadOf(destination).Count++;
        return true;
    }

    public static void MarkComplete(PooledBuffer destination) => HeadOf(destination).IsComplete = true;

    public bool MoveNext()
    {
        if (_position == _encoded.Length)
        {
            return false;
        }

        EntryKey = ReadBlock();
        Row = ReadBlock();
        return true;
    }

    /// <summary>The cache key for the first rows of a data key's partition: its table and token. No stored key is that short.</summary>
    internal static ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> dataKey) => dataKey[..DataKey.TokenStartBytes];

    /// <summary>Whether these rows answer a scan for that many rows, provided that all are live.</summary>
    internal readonly bool Covers(ReadOnlySpan<byte> partition, bool isReversed, int rows) =>
        _head.IsReversed == isReversed && (IsComplete || _head.Count >= rows) && partition.SequenceEqual(Partition);

    /// <summary>Encodes the rows as they are after a write to one row of the partition, leaving out the last ones if need be.</summary>
    /// <exception cref="MalformedDataException">The write cannot be merged.</exception>
    internal void Apply(StorageBatch.Item write, RowMergeFunction merge, PooledBuffer merged, PooledBuffer destination, int bytesMax)
    {
        var written = write.Key[Partition.Length..];
        var direction = _head.IsReversed ? -1 : 1;
        var fits = TryBegin(Partition, _head.IsReversed, destination);
        var hasRow = MoveNext();
        for (; hasRow && direction * EntryKey.SequenceCompareTo(written) < 0; hasRow = MoveNext())
        {
            fits = fits && TryAppend(EntryKey, Row, destination, bytesMax);
        }

        if (!hasRow && !IsComplete)
        {
            // The written row is beyond the cached rows. Do not add it, because rows that are not cached may lie before it.
            return;
        }

        var row = write.Value;
        if (hasRow && EntryKey.SequenceEqual(written))
        {
            if (write.Operation is BatchOperation.Merge or BatchOperation.MergeSettled)
            {
                merged.Truncate(0);
                merge(Row, write.Value, merged);
                row = merged.Span;
            }

            hasRow = MoveNext();
        }

        fits = fits && (write.Operation == BatchOperation.Delete || TryAppend(written, row, destination, bytesMax));
        for (; hasRow && fits; hasRow = MoveNext())
        {
            fits = TryAppend(EntryKey, Row, destination, bytesMax);
        }

        HeadOf(destination).IsComplete = IsComplete && fits;
    }

    private static ref Head HeadOf(PooledBuffer encoded) => ref MemoryMarshal.AsRef<Head>(MemoryMarshal.AsMemory(encoded.Memory).Span);

    private static void WriteBlock(ReadOnlySpan<byte> bytes, PooledBuffer destination)
    {
        var span = destination.GetSpan(sizeof(ushort) + bytes.Length);
        MemoryMarshal.Write(span, (ushort)bytes.Length);
        bytes.CopyTo(span[sizeof(ushort)..]);
        destination.Advance(sizeof(ushort) + bytes.Length);
    }

    private ReadOnlySpan<byte> ReadBlock()
    {
        var block = _encoded.Slice(_position + sizeof(ushort), MemoryMarshal.Read<ushort>(_encoded[_position..]));
        _position += sizeof(ushort) + block.Length;
        return block;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Head
    {
        public ushort Count;
        public bool IsReversed;
        public bool IsComplete;
    }
}
