using System.Runtime.CompilerServices;

namespace Coterie.Model.Pooling;

/// <summary>Rejects large results while the heap is near its limit, since running out of memory may kill the process. Limits on request size are not enough,
/// because a small request can read or compute a large result.</summary>
public static class HeapRoom
{
    private const int SmallBytes = 64 * 1024;
    private const int BetweenCollectionsMilliseconds = 250;

    private static readonly long LimitBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
    private static readonly long ReserveBytes = Math.Min(LimitBytes / 2, 1L << 30);

    /// <summary>The heap size above which large allocations are rejected. Memory beyond it is left for copying results already accepted.</summary>
    private static readonly long HighBytes = LimitBytes - ReserveBytes;

    /// <summary>The heap size above which small parts are rejected too. It is higher, so that small reads outlast large ones.</summary>
    private static readonly long CriticalBytes = HighBytes + (ReserveBytes / 4);

    private static readonly ConditionalWeakTable<object, Action> Releases = [];

    private static long _collectedAt;

    /// <summary>The bytes of the small parts that this thread has accepted since it last found room in the heap.</summary>
    [ThreadStatic]
    private static long _partBytes;

    /// <summary>Registers a way to free spare memory before a request is rejected. It applies as long as its owner lives.</summary>
    public static void ReleaseWhenShort(object owner, Action release) => Releases.Add(owner, release);

    public static bool Has(long bytes) => bytes <= SmallBytes || IsHeapWithin(HighBytes - bytes);

    /// <summary>Like <see cref="Has"/>, for one of many parts that a request keeps. Small parts are added up, and then checked.</summary>
    public static bool HasForPart(long bytes)
    {
        if (bytes > SmallBytes)
        {
            return Has(bytes);
        }

        _partBytes += bytes;
        if (_partBytes > SmallBytes && IsHeapWithin(CriticalBytes))
        {
            _partBytes = 0;
        }

        return _partBytes <= SmallBytes;
    }

    /// <exception cref="InsufficientMemoryException">The heap has no room at the moment.</exception>
    public static void Require(long bytes)
    {
        if (!Has(bytes))
        {
            throw Refusal();
        }
    }

    /// <inheritdoc cref="Require"/>
    public static void RequireForPart(long bytes)
    {
        if (!HasForPart(bytes))
        {
            throw Refusal();
        }
    }

    /// <inheritdoc cref="Require"/>
    public static byte[] Copy(ReadOnlySpan<byte> value)
    {
        RequireForPart(value.Length);
        return value.ToArray();
    }

    private static InsufficientMemoryException Refusal() => new("This node has too little memory for so large a request now");

    private static bool IsHeapWithin(long bytes) =>
        GC.GetTotalMemory(forceFullCollection: false) <= bytes || (TryCollect() && GC.GetTotalMemory(forceFullCollection: false) <= bytes);

    /// <summary>Forces a rate-limited garbage collection, because garbage counts toward the heap size until it is collected.</summary>
    private static bool TryCollect()
    {
        var (now, last) = (NowMilliseconds(), Volatile.Read(ref _collectedAt));
        if (now - last < BetweenCollectionsMilliseconds || Interlocked.CompareExchange(ref _collectedAt, now, last) != last)
        {
            return false;
        }

        PooledArray.ReleaseLarge();
        foreach (var (_, release) in Releases)
        {
            release();
        }

        // A container's limit counts the gaps between large buffers too. Only an aggressive collection returns them to the system.
        var compacts = GC.GetGCMemoryInfo().TotalCommittedBytes > CriticalBytes;
        GC.Collect(GC.MaxGeneration, compacts ? GCCollectionMode.Aggressive : GCCollectionMode.Forced, blocking: true, compacts);
        Volatile.Write(ref _collectedAt, NowMilliseconds());
        return true;
    }

#pragma warning disable RS0030 // The heap belongs to the process, and so does its clock. A simulation never gets here.
    private static long NowMilliseconds() => Environment.TickCount64;
#pragma warning restore RS0030
}
