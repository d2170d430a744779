using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Storage;

namespace Coterie.Simulator.Cluster;

/// <summary>Forwards all calls to another storage engine. A faulty disk or a planted mistake overrides some of them.</summary>
public abstract class WrappedEngine(IStorageEngine inner) : IStorageEngine
{
    public FormatLevel Format => inner.Format;

    public virtual bool IsRunningFull => inner.IsRunningFull;

    public virtual long? FreeBytes => inner.FreeBytes;

    protected IStorageEngine Inner => inner;

    public virtual ValueTask CommitAsync(StorageBatch batch) => inner.CommitAsync(batch);

    public virtual GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        inner.Get(area, key, destination, cachedOnly);

    public virtual IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        inner.Scan(area, lower, upper, reverse);

    public virtual IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        Scan(area, lower, upper, reverse);

    public virtual IEngineSnapshot OpenSnapshot() => inner.OpenSnapshot();

    public virtual bool TrySchedule(IStorageWork work) => inner.TrySchedule(work);

    public ValueTask RaiseFormatAsync(FormatLevel level) => inner.RaiseFormatAsync(level);

    public long ApproximateBytes() => inner.ApproximateBytes();

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return inner.DisposeAsync();
    }

    /// <summary>Commits only the items for which <paramref name="isKept"/> is true.</summary>
    protected ValueTask CommitOnlyAsync(StorageBatch batch, Func<StorageBatch.Item, bool> isKept)
    {
        var kept = new StorageBatch();
        foreach (var item in batch)
        {
            if (isKept(item))
            {
                Append(kept, item);
            }
        }

        return inner.CommitAsync(kept);
    }

    protected static void Append(StorageBatch batch, in StorageBatch.Item item)
    {
        switch (item.Operation)
        {
            case BatchOperation.Put:
                batch.Put(item.Area, item.Key, item.Value);
                break;
            case BatchOperation.Merge or BatchOperation.MergeSettled:
                batch.Merge(item.Area, item.Key, item.Value);
                break;
            case BatchOperation.Delete:
                batch.Delete(item.Area, item.Key);
                break;
            default:
                batch.DeleteRange(item.Area, item.Key, item.Value);
                break;
        }
    }
}
