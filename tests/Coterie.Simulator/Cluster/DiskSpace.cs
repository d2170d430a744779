using Coterie.Storage;

namespace Coterie.Simulator.Cluster;

/// <summary>The size of a machine's disk. Its store refuses writes while it has more bytes than that.</summary>
public sealed class DiskSpace(Probes probes)
{
    /// <summary>The share of the disk from which it counts as nearly full.</summary>
    private const double RunningFull = 0.9;

    /// <summary>Null for no limit. The reserve for writes that free space is not counted.</summary>
    public long? Capacity { get; set; }

    internal IStorageEngine Wrap(IStorageEngine engine) => new Engine(this, engine, probes);

    private sealed class Engine(DiskSpace disk, IStorageEngine inner, Probes probes) : WrappedEngine(inner)
    {
        // An upper bound of the store's size, because measuring it reads every entry.
        private long _usedMax = long.MaxValue / 2;

        public override bool IsRunningFull => disk.Capacity is { } capacity && ApproximateBytes() > capacity * RunningFull;

        public override long? FreeBytes => disk.Capacity is { } capacity ? Math.Max(0, capacity - ApproximateBytes()) : null;

        public override ValueTask CommitAsync(StorageBatch batch)
        {
            _usedMax = _usedMax > disk.Capacity ? ApproximateBytes() : _usedMax;
            if (batch is { Count: > 0, MayUseReserve: false } && _usedMax > disk.Capacity)
            {
                probes.Hit("stored data has filled a disk");
                return ValueTask.FromException(new StorageFullException("No space left on the simulated disk."));
            }

            _usedMax += batch.Bytes;
            return Inner.CommitAsync(batch);
        }

        public override IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
            Inner.ScanCached(area, lower, upper, reverse);
    }
}
