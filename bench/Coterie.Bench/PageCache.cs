using System.Runtime.InteropServices;
using Coterie.Storage.Files;

namespace Coterie.Bench;

/// <summary>The operating system's cache of files.</summary>
internal static partial class PageCache
{
    private const int DontNeed = 4;

    /// <summary>Evicts the nodes' SST files from the page cache.</summary>
    public static void Drop(BenchCluster cluster)
    {
        var stores = Enumerable.Range(0, 3).Select(node => cluster.Node(node).StoreDirectory);
        foreach (var file in stores.SelectMany(static store => Directory.EnumerateFiles(store, "*.sst")))
        {
            try
            {
                using var handle = File.OpenHandle(file);

                // Pages that are not written yet would stay.
                DurableFile.Sync(file);
                _ = Advise((int)handle.DangerousGetHandle(), 0, 0, DontNeed);
            }
            catch (IOException) when (!File.Exists(file))
            {
                // A compaction has removed the file meanwhile.
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(int file, long offset, long length, int advice);
}
