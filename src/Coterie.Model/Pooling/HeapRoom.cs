namespace Coterie.Model.Pooling;

/// <summary>Rejects large results while the heap is near its limit, since running out of memory may kill the process. Limits on request size are not enough,
/// because a small request can read or compute a large result.</summary>
public static class HeapRoom
{
    private const int SmallBytes = 64 * 1024;
    private const int BetweenCollectionsMilliseconds = 250;

    /// <summary>The heap size above which large allocations are rejected. Memory beyond it is left for copying results already accepted.</summary>
    private static readonly long HighBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes is var limit ? limit - Math.Min(limit / 2, 1L << 30) : 0;

    private static long _collectedAt;

    public static bool Has(long bytes) => bytes <= SmallBytes || Fits(bytes) || (TryCollect() && Fits(bytes));

    /// <exception cref="InsufficientMemoryException">The heap has no room at the moment.</exception>
    public static void Require(long bytes)
    {
        if (!Has(bytes))
        {
            throw new InsufficientMemoryException("This node has too little memory for so large a request now");
        }
    }

    /// <inheritdoc cref="Require"/>
    public static byte[] Copy(ReadOnlySpan<byte> value)
    {
        Require(value.Length);
        return value.ToArray();
    }

    private static bool Fits(long bytes) => GC.GetTotalMemory(forceFullCollection: false) + bytes <= HighBytes;

    /// <summary>Forces a rate-limited garbage collection, because garbage counts toward the heap size until it is collected.</summary>
    private static bool TryCollect()
    {
#pragma warning disable RS0030 // The heap belongs to the process, and so does its clock. A simulation never gets here.
        var (now, last) = (Environment.TickCount64, Volatile.Read(ref _collectedAt));
#pragma warning restore RS0030
        if (now - last < BetweenCollectionsMilliseconds || Interlocked.CompareExchange(ref _collectedAt, now, last) != last)
        {
            return false;
        }

        GC.Collect();
        return true;
    }
}
