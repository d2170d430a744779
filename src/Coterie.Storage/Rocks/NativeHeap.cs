using System.Runtime.InteropServices;

namespace Coterie.Storage.Rocks;

/// <summary>The system's allocator, from which RocksDB has its memory.</summary>
public static partial class NativeHeap
{
    /// <summary>Gives back what is free between pieces that are not: by itself the allocator keeps it.</summary>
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
            // Only the GNU C library has it.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Trim(nuint left);
}
