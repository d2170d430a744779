namespace Coterie.Host.Configuration;

/// <summary>Default cache sizes: a share of the machine's or container's memory, divided among the nodes that run there.</summary>
internal static class CacheSizes
{
    private const long MiB = 1L << 20;
    private const int Share = 8;
    private const long BlockCacheMin = 64 * MiB;
    private const long RowCacheMin = 16 * MiB;

    public static long BlockCache(int nodes) => Math.Max(ShareOf(nodes), BlockCacheMin);

    public static long RowCache(int nodes) => Math.Max(ShareOf(nodes), RowCacheMin);

    private static long ShareOf(int nodes) => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / Share / nodes / MiB * MiB;
}
