using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Coterie.Storage.Cache;

/// <summary>A view of a cache entry in native memory: a header, the key, the value, and spare room for a longer value.</summary>
internal readonly unsafe struct CacheEntry(byte* memory)
{
    private const int Alignment = 8;
    private const int MergedBytesMax = 4 * 1024;

    /// <summary>Spare room, so that a row that grows with a write can usually be updated in place.</summary>
    private const int SpareBytes = 16;

    /// <summary>The spare room after a long row. Later writes are stored there, so that each write need not be merged into the whole row.</summary>
    private const int SpareBytesOfLong = 8 * 1024;

    public uint Hash => Head->Hash;

    /// <summary>The number of batches in flight that write to this key. The entry is hidden while it is above zero.</summary>
    public ref int Writes => ref Head->Writes;

    /// <summary>False once the entry has been removed from the hash table.</summary>
    public ref bool IsLinked => ref Head->IsLinked;

    /// <summary>False for a negative entry, which records that the engine has no value for the key.</summary>
    public bool Exists => Head->Exists;

    public ReadOnlySpan<byte> Key => new(memory + sizeof(EntryHead), Head->KeyLength);

    public ReadOnlySpan<byte> Value => new(memory + sizeof(EntryHead) + Head->KeyLength, Head->ValueLength);

    /// <summary>True if the entry records only that the row is too long to cache.</summary>
    public ref bool IsTooLong => ref Head->IsTooLong;

    /// <summary>The merge of all writes to a long row since its value was cached.</summary>
    public ReadOnlySpan<byte> LaterWrites => new(memory + sizeof(EntryHead) + Head->KeyLength + Head->ValueLength, Head->LaterWritesLength);

    /// <summary>True if the row is too long to be merged again on every write.</summary>
    public bool IsLong => Head->ValueLength > MergedBytesMax;

    /// <summary>The entry's total size, including its header and spare room.</summary>
    public int Bytes => Head->Bytes;

    /// <summary>The longest value that fits.</summary>
    public int Capacity => Head->Bytes - sizeof(EntryHead) - Head->KeyLength;

    /// <summary>For <see cref="FirstRows"/>, the number of writes since the last read.</summary>
    public ref byte UnreadWrites => ref Head->UnreadWrites;

    private EntryHead* Head => (EntryHead*)memory;

    public static int BytesFor(int keyLength, int valueLength) =>
        BytesFor(keyLength, valueLength, valueLength > MergedBytesMax ? SpareBytesOfLong : SpareBytes);

    public static int BytesFor(int keyLength, int valueLength, int spareBytes) =>
        (sizeof(EntryHead) + keyLength + valueLength + spareBytes + Alignment - 1) & -Alignment;

    /// <summary>Starts to fetch the bytes of a small row into the processor's cache. Any address is safe.</summary>
    public void Prefetch()
    {
        if (Sse.IsSupported)
        {
            Sse.Prefetch0(memory);
            Sse.Prefetch0(memory + 64);
            Sse.Prefetch0(memory + 128);
        }
    }

    public void Begin(uint hash, ReadOnlySpan<byte> key, int bytes)
    {
        *Head = new EntryHead { Hash = hash, KeyLength = key.Length, Bytes = bytes };
        key.CopyTo(new Span<byte>(memory + sizeof(EntryHead), key.Length));
    }

    /// <summary>Replaces the value. Returns false if it does not fit.</summary>
    public bool TrySet(bool exists, ReadOnlySpan<byte> value)
    {
        var start = sizeof(EntryHead) + Head->KeyLength;
        if (value.Length > Head->Bytes - start)
        {
            return false;
        }

        Head->Exists = exists;
        Head->ValueLength = value.Length;
        Head->LaterWritesLength = 0;
        Head->IsTooLong = false;
        value.CopyTo(new Span<byte>(memory + start, value.Length));
        return true;
    }

    /// <summary>Replaces the later writes stored after a long row. Returns false if they do not fit.</summary>
    public bool TrySetLaterWrites(ReadOnlySpan<byte> since)
    {
        var start = sizeof(EntryHead) + Head->KeyLength + Head->ValueLength;
        if (since.Length > Head->Bytes - start)
        {
            return false;
        }

        Head->LaterWritesLength = since.Length;
        since.CopyTo(new Span<byte>(memory + start, since.Length));
        return true;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct EntryHead
    {
        public uint Hash;
        public int Bytes;
        public int KeyLength;
        public int ValueLength;
        public int LaterWritesLength;
        public int Writes;
        public bool IsLinked;
        public bool Exists;
        public bool IsTooLong;
        public byte UnreadWrites;
    }
}
