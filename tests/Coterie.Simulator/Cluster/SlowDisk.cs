using Coterie.Storage;

namespace Coterie.Simulator.Cluster;

/// <summary>The delays of a machine's disk. Setting a delay to zero also ends the operations that are waiting for it.</summary>
public sealed class SlowDisk
{
    private static readonly TimeSpan CheckedEvery = TimeSpan.FromMilliseconds(50);

    /// <summary>The time added to each sync. <see cref="TimeSpan.MaxValue"/> is a hung disk.</summary>
    public TimeSpan SyncDelay { get; set; }

    /// <summary>The time added to a commit for each megabyte that it writes.</summary>
    public TimeSpan DelayPerMegabyte { get; set; }

    /// <summary>The time added to each task of the engine's read pool. Reads from the cache are not delayed.</summary>
    public TimeSpan ReadDelay { get; set; }

    internal IStorageEngine Wrap(IStorageEngine engine, TimeProvider time) => new Engine(this, engine, time);

    private sealed class Engine(SlowDisk disk, IStorageEngine inner, TimeProvider time) : WrappedEngine(inner)
    {
        public override ValueTask CommitAsync(StorageBatch batch) =>
            DelayOf(batch) > TimeSpan.Zero ? CommitLateAsync(batch) : Inner.CommitAsync(batch);

        public override bool TrySchedule(IStorageWork work)
        {
            if (disk.ReadDelay == TimeSpan.Zero)
            {
                return Inner.TrySchedule(work);
            }

            _ = RunLateAsync(work);
            return true;
        }

        public override IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
            Inner.ScanCached(area, lower, upper, reverse);

        private TimeSpan DelayOf(StorageBatch batch) =>
            (batch.IsSynced ? disk.SyncDelay : TimeSpan.Zero) + (disk.DelayPerMegabyte * (batch.Bytes / 1_000_000));

        private async ValueTask CommitLateAsync(StorageBatch batch)
        {
            await WaitAsync(() => DelayOf(batch));
            await Inner.CommitAsync(batch);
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
