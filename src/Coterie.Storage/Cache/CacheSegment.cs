using System.Runtime.InteropServices;

namespace Coterie.Storage.Cache;

/// <summary>A block of native memory that holds consecutive cache entries. The garbage collector neither scans nor moves it.</summary>
internal sealed unsafe class CacheSegment(int bytes)
{
    private readonly byte* _memory = (byte*)NativeMemory.Alloc((nuint)bytes);

    ~CacheSegment() => NativeMemory.Free(_memory);

    /// <summary>The number of bytes used by entries.</summary>
    public int Filled { get; private set; }

    public bool HasRoom(int more) => Filled + more <= bytes;

    public CacheEntry At(int offset) => new(_memory + offset);

    /// <summary>Reserves space for an entry, and returns its offset.</summary>
    /// <param name="entryBytes">The size from <c>CacheEntry.BytesFor</c>. The segment must have room for it.</param>
    public int Append(int entryBytes)
    {
        var offset = Filled;
        Filled += entryBytes;
        return offset;
    }

    public void Clear() => Filled = 0;
}
