using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Storage;

namespace Coterie.Simulator.Cluster;

/// <summary>The delays of a machine's disk. Setting a delay to zero also ends the operations that are waiting for it.</summary>
public sealed class SlowDisk
{
    private static readonly TimeSpan CheckedEvery = TimeSpan.FromMilliseconds(50);

    /// <summary>The time added to each sync. <see cref="TimeSpan.MaxValue"/> is a hung disk.</summary>
    public TimeSpan SyncDelay { get; set; }

    /// <summary>The time added to each task of the engine's read pool. Reads from the cache are not delayed.</summary>
    public TimeSpan ReadDelay { get; set; }

    internal IStorageEngine Wrap(IStorageEngine engine, TimeProvider time) => new Engine(this, engine, time);

    private sealed class Engine(SlowDisk disk, IStorageEngine inner, TimeProvider time) : IStorageEngine
    {
        public FormatLevel Format => inner.Format;

        public ValueTask CommitAsync(StorageBatch batch) =>
            disk.SyncDelay > TimeSpan.Zero && batch.IsSynced ? CommitLateAsync(batch) : inner.CommitAsync(batch);

        public bool TrySchedule(IStorageWork work)
        {
            if (disk.ReadDelay == TimeSpan.Zero)
            {
                return inner.TrySchedule(work);
            }

            _ = RunLateAsync(work);
            return true;
        }

        public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
            inner.Get(area, key, destination, cachedOnly);

        public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
            inner.Scan(area, lower, upper, reverse);

        public IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
            inner.ScanCached(area, lower, upper, reverse);

        public IEngineSnapshot OpenSnapshot() => inner.OpenSnapshot();

        public ValueTask RaiseFormatAsync(FormatLevel level) => inner.RaiseFormatAsync(level);

        public long ApproximateBytes() => inner.ApproximateBytes();

        public ValueTask DisposeAsync() => inner.DisposeAsync();

        private async ValueTask CommitLateAsync(StorageBatch batch)
        {
            await WaitAsync(() => disk.SyncDelay);
            await inner.CommitAsync(batch);
        }

        private async Task RunLateAsync(IStorageWork work)
        {
            await WaitAsync(() => disk.ReadDelay);
            work.Run();
        }

        private async Task WaitAsync(Func<TimeSpan> delay)
        {
            for (var waited = TimeSpan.Zero; waited < delay(); waited += CheckedEvery)
            {
                await Task.Delay(CheckedEvery, time);
            }
        }
    }
}
