using System.Buffers;
using Coterie.Model.Formats;

namespace Coterie.Storage.Memory;

/// <summary>
/// An in-memory engine for the simulator and for clusters in unit tests. It has the same contract as the RocksDB engine, and can crash: see
/// <see cref="MemoryDisk"/>.
/// </summary>
/// <remarks>
/// As in RocksDB, a batch becomes visible only when its commit ends. There are no threads: a sync is a delay on the given clock, so the
/// engine runs on its caller's scheduler. After <see cref="MemoryDisk.Crash"/> a commit in flight never completes, as in a dead process.
/// </remarks>
public sealed class MemoryEngine : IStorageEngine
{
    private readonly MemoryDisk _disk;
    private readonly TimeProvider _time;
    private readonly Func<TimeSpan> _syncLatency;
    private readonly RowMergeFunction _merge;
    private readonly FormatLevel _newestFormat;
    private readonly MemoryReader _reader;
    private readonly int _generation;
    private StorageFailedException? _failure;
    private bool _disposed;

    /// <param name="disk">The simulated disk, which outlives this engine.</param>
    /// <param name="time">The clock on which syncs are delayed.</param>
    /// <param name="syncLatency">Gives the duration of each commit's sync. Zero completes it at once.</param>
    /// <param name="merge">The merge function of <see cref="StorageArea.Data"/>.</param>
    /// <param name="newestFormat">The highest format level to accept; null for the highest that this program supports.</param>
    /// <exception cref="StorageTooNewException">The disk has a higher format level. Nothing was changed.</exception>
    public MemoryEngine(MemoryDisk disk, TimeProvider time, Func<TimeSpan> syncLatency, RowMergeFunction merge, FormatLevel? newestFormat = null)
    {
        _disk = disk;
        _time = time;
        _syncLatency = syncLatency;
        _merge = merge;
        _newestFormat = newestFormat ?? FormatLevel.Newest;
        _generation = disk.Open(_newestFormat);
        _reader = new MemoryReader(disk, ThrowIfClosed, snapshot: null);
    }

    public FormatLevel Format => _disk.Format;

    private bool IsCutOff => _disk.Generation != _generation;

    public async ValueTask CommitAsync(StorageBatch batch)
    {
        await ContinueIfWritableAsync();
        if (_disk.NoSpace && (batch.Count > 0 || !batch.IsSynced))
        {
            throw new StorageFullException("No space left on the simulated disk.");
        }

        if (_disk.Append(batch, _merge, _generation) is { } id)
        {
            if (batch.IsSynced)
            {
                await SyncAsync();
                _disk.SyncThrough(id);
            }
            else
            {
                _disk.ShowThrough(id);
            }
        }

        // A crash on another thread may have lost the batch.
        await ContinueUnlessCutOffAsync();
    }

    public async ValueTask RaiseFormatAsync(FormatLevel level)
    {
        Check.That(level <= _newestFormat, "a store is not raised to a level that this program does not read");
        await ContinueIfWritableAsync();
        if (level <= Format)
        {
            return;
        }

        if (_disk.NoSpace)
        {
            throw new StorageFullException("No space left on the simulated disk.");
        }

        _disk.BeginRaise(level);
        await SyncAsync();
        _disk.FinishRaise(level);
    }

    public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        _reader.Get(area, key, destination, cachedOnly);

    public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        _reader.Scan(area, lower, upper, reverse);

    public IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        _reader.ScanCached(area, lower, upper, reverse);

    public IEngineSnapshot OpenSnapshot() => new MemoryReader(_disk, ThrowIfClosed, _disk.Areas);

    public bool TrySchedule(IStorageWork work)
    {
        ThrowIfClosed();
        work.Run();
        return true;
    }

    public long ApproximateBytes() => _disk.Bytes;

    public ValueTask DisposeAsync()
    {
        _disposed = true;
        _reader.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task ContinueIfWritableAsync()
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        return _failure is null ? ContinueUnlessCutOffAsync() : throw new StorageFailedException(_failure.Message, _failure);
    }

    private async ValueTask SyncAsync()
    {
        var latency = _syncLatency();
        if (latency > TimeSpan.Zero)
        {
            await Task.Delay(latency, _time);
            await ContinueUnlessCutOffAsync();
        }

        if (_disk.FailNextSync)
        {
            _disk.FailNextSync = false;
            _disk.SyncFailed();
            _failure = new StorageFailedException("The sync of the simulated disk failed.");
            throw _failure;
        }
    }

    private void ThrowIfClosed() => ObjectDisposedException.ThrowIf(_disposed || IsCutOff, this);

    // After a simulated crash, a commit hangs forever: it must neither reach the disk nor complete.
    private Task ContinueUnlessCutOffAsync() => IsCutOff ? new TaskCompletionSource().Task : Task.CompletedTask;
}
