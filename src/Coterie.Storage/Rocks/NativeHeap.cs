using System.Runtime.InteropServices;

namespace Coterie.Storage.Rocks;

/// <summary>The system allocator, from which RocksDB gets its memory.</summary>
public static partial class NativeHeap
{
    private const long SmallMemoryBytes = 2L << 30;
    private const int KeptBlockBytesMax = 2 << 20;

    // The parameters M_TRIM_THRESHOLD and M_MMAP_THRESHOLD of mallopt(3).
    private const int TrimThreshold = -1;
    private const int MapThreshold = -3;

    /// <summary>
    /// With little memory, makes the allocator return large blocks to the OS as soon as they are free. Otherwise it keeps up to 64 MB
    /// for each thread that has read a large row.
    /// </summary>
    public static void FitTo(long memoryBytes)
    {
        if (memoryBytes <= SmallMemoryBytes)
        {
            CallGlibc(static () => SetOption(MapThreshold, KeptBlockBytesMax));
            CallGlibc(static () => SetOption(TrimThreshold, KeptBlockBytesMax));
        }
    }

    /// <summary>Returns free memory between live allocations to the OS. The allocator does not do so by itself.</summary>
    public static void Trim() => CallGlibc(static () => Trim(0));

    private static void CallGlibc(Func<int> function)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        try
        {
            _ = function();
        }
        catch (EntryPointNotFoundException)
        {
            // Only glibc has these functions.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Trim(nuint left);

    [LibraryImport("libc", EntryPoint = "mallopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetOption(int parameter, int value);
}
