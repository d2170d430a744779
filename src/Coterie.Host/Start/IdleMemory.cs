using System.Runtime;
using Coterie.Model.Pooling;
using Coterie.Storage.Rocks;

namespace Coterie.Host.Start;

/// <summary>Returns memory to the system after a burst of large values. The garbage collector holds on to memory while nothing is allocated, and an idle node
/// allocates almost nothing. RocksDB's native allocator also holds on to the free gaps between live blocks.</summary>
internal sealed class IdleMemory : IDisposable
{
    private const long KeptBytes = 128L << 20;

    /// <summary>The maximum number of forced collections in a row. Memory that survives them is really in use.</summary>
    private const int TriesMax = 2;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly ITimer _timer;
    private int _collections;
    private int _tries;

    public IdleMemory(TimeProvider time) => _timer = time.CreateTimer(static self => ((IdleMemory)self!).TrimIfIdle(), this, Interval, Interval);

    public void Dispose() => _timer.Dispose();

    private void TrimIfIdle()
    {
        var collections = GC.CollectionCount(GC.MaxGeneration);
        if (collections != _collections)
        {
            // A full collection has run since the last check, so there is no need to force one.
            (_collections, _tries) = (collections, 0);
        }
        else if (_tries < TriesMax && GC.GetGCMemoryInfo(GCKind.Any).TotalCommittedBytes > KeptBytes)
        {
            _tries++;
            PooledArray.ReleaseLarge();
            GCSettings.LargeObjectHeapCompactionMode = GCLargeObjectHeapCompactionMode.CompactOnce;
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            _collections = GC.CollectionCount(GC.MaxGeneration);
            NativeHeap.Trim();
        }
    }
}
