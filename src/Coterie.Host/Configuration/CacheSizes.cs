namespace Coterie.Host.Configuration;

/// <summary>Default cache sizes: a share of the machine's or container's memory, divided among the nodes that run there.</summary>
internal static class CacheSizes
{
    private const long MiB = 1L << 20;
    private const int Share = 8;
    private const long BlockCacheMin = 64 * MiB;
    private const long RowCacheMin = 16 * MiB;
    private const int LeavesMin = 64 * 1024;

    /// <summary>A start loads all Merkle leaves, and a comparison adds them up.</summary>
    private const int LeavesMax = 4 * 1024 * 1024;

    public static long BlockCache(int nodes) => Math.Max(ShareOf(nodes), BlockCacheMin);

    public static long RowCache(int nodes) => Math.Max(ShareOf(nodes), RowCacheMin);

    /// <summary>One Merkle leaf for each KiB of block cache, so that the leaves take about a fifth as much memory as that cache.</summary>
    public static int LeavesBeside(long blockCache) => (int)Math.Clamp(blockCache / 1024, LeavesMin, LeavesMax);

    private static long ShareOf(int nodes) => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / Share / nodes / MiB * MiB;
}
