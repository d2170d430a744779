using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Storage;

namespace Coterie.Host.Admin;

/// <summary>A storage engine whose syncs a lab can delay. Everything else is passed on unchanged.</summary>
internal sealed class LabDisk(IStorageEngine engine, TimeProvider time) : IStorageEngine
{
    private long _delayTicks;

    public FormatLevel Format => engine.Format;

    public int IngestedBytes => engine.IngestedBytes;

    public bool IsRunningFull => engine.IsRunningFull;

    public long? FreeBytes => engine.FreeBytes;

    public long? DiskBytes => engine.DiskBytes;

    public bool IsFull => engine.IsFull;

    /// <summary>Sets the delay of each later sync. A sync that has begun keeps its delay.</summary>
    public void SetDelay(TimeSpan delay) => Volatile.Write(ref _delayTicks, delay.Ticks);

    public ValueTask CommitAsync(StorageBatch batch) => batch.IsSynced && Volatile.Read(ref _delayTicks) is > 0 and var ticks
        ? CommitAfterAsync(batch, new TimeSpan(ticks))
        : engine.CommitAsync(batch);

    public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        engine.Get(area, key, destination, cachedOnly);

    public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        engine.Scan(area, lower, upper, reverse);

    public IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        engine.ScanCached(area, lower, upper, reverse);

    public IStorageCursor ScanOnce(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        engine.ScanOnce(area, lower, upper);

    public IEngineSnapshot OpenSnapshot() => engine.OpenSnapshot();

    public bool TrySchedule(IStorageWork work) => engine.TrySchedule(work);

    public bool TryProbeDisk(IStorageWork work) => engine.TryProbeDisk(work);

    public ValueTask RaiseFormatAsync(FormatLevel level) => engine.RaiseFormatAsync(level);

    public long ApproximateBytes() => engine.ApproximateBytes();

    public long ApproximateBytes(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        engine.ApproximateBytes(area, lower, upper);

    public ValueTask DisposeAsync() => engine.DisposeAsync();

    // Delay before the commit and not after it, because RocksDB shows a batch to readers only after its sync.
    private async ValueTask CommitAfterAsync(StorageBatch batch, TimeSpan delay)
    {
        await Task.Delay(delay, time);
        await engine.CommitAsync(batch);
    }
}
