using System.Runtime.InteropServices;

namespace Coterie.Storage.Rocks;

/// <summary>The system allocator, from which RocksDB gets its memory.</summary>
public static partial class NativeHeap
{
    /// <summary>Returns free memory between live allocations to the OS. The allocator does not do so by itself.</summary>
    public static void Trim()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        try
        {
            _ = Trim(0);
        }
        catch (EntryPointNotFoundException)
        {
            // Only glibc has malloc_trim.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Trim(nuint left);
}
