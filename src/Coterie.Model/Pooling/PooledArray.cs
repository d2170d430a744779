using System.Buffers;
using System.Runtime.CompilerServices;

namespace Coterie.Model.Pooling;

/// <summary>
/// Rents buffer arrays from the shared pool or, above 1 MB, from <see cref="LargeArrays"/>: the shared pool would keep too many large
/// arrays for too long.
/// </summary>
public static class PooledArray
{
    private const int LengthMin = 256;
    private const int SharedBytesMax = 1024 * 1024;
    private const long LargeBytesKept = 64L << 20;

    private static readonly LargeArrays Large = new(LargeBytesKept);

    /// <summary>Returns an array of at least this length, with undefined contents.</summary>
    public static byte[] Rent(int length) => length > SharedBytesMax ? Large.Rent(length) : ArrayPool<byte>.Shared.Rent(length);

    /// <summary>Returns an array to the pool. Optional: the GC collects arrays that are never returned.</summary>
    public static void Return(byte[] array)
    {
        if (array.Length > SharedBytesMax)
        {
            Large.Return(array);
        }
        else if (array.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(array);
        }
    }

    /// <summary>Ensures room for more bytes after those written, moving to a larger array if needed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Reserve(ref byte[] array, int written, int more)
    {
        if (array.Length - written < more)
        {
            Grow(ref array, written, more);
        }
    }

    private static void Grow(ref byte[] array, int written, int more)
    {
        // Add some slack: a few bytes usually follow a large value, and must not cause another copy.
        var wanted = checked(written + more);
        var larger = Rent((int)Math.Min(Array.MaxLength, Math.Max(wanted + (wanted / 16L), Math.Max(LengthMin, array.Length * 2L))));
        array.AsSpan(0, written).CopyTo(larger);
        Release(ref array);
        array = larger;
    }

    /// <summary>Returns the array to the pool and replaces it with an empty one.</summary>
    public static void Release(ref byte[] array)
    {
        var released = array;
        array = [];
        Return(released);
    }

    /// <summary>Releases the pooled large arrays. Called when the process is idle or short of memory.</summary>
    public static void ReleaseLarge() => Large.Clear();
}
