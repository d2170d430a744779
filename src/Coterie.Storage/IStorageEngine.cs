using Coterie.Model.Formats;

namespace Coterie.Storage;

/// <summary>
/// A node's ordered, durable, crash-safe key-value store. Two implementations pass the same contract tests: RocksDB, and an in-memory
/// engine that simulates crashes.
/// </summary>
/// <remarks>
/// Only the writer loop (<see cref="Writer.IStorageWriter"/>) writes. Reads may come from any thread, and see each batch whole or not at
/// all. After <see cref="StorageFailedException"/> the engine accepts no more writes. After <see cref="StorageFullException"/> that batch
/// was not applied, but a later one may succeed.
/// </remarks>
public interface IStorageEngine : IStorageReader, IAsyncDisposable
{
    /// <summary>
    /// Applies the batch atomically, and completes once it and all earlier batches are fsynced. A batch that is not
    /// <see cref="StorageBatch.IsSynced"/> completes once the OS has it, so it survives a process crash but not a power loss. A power loss
    /// drops only a suffix of whole unsynced batches. An empty synced batch needs no disk space.
    /// </summary>
    /// <exception cref="StorageFullException">The disk is full. Nothing of the batch was applied.</exception>
    /// <exception cref="StorageFailedException">The disk failed, and the batch's fate is unknown. No more writes are accepted.</exception>
    ValueTask CommitAsync(StorageBatch batch);

    /// <summary>Fixes the current state, for several reads that must see the same batches. It copies nothing.</summary>
    IEngineSnapshot OpenSnapshot();

    /// <summary>A forward scan for large one-off background reads. It does not evict other data from the block cache.</summary>
    IStorageCursor ScanOnce(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) => Scan(area, lower, upper, reverse: false);

    /// <summary>
    /// Schedules work that may block on the disk: on the bounded I/O pool (RocksDB), or inline (memory). Returns false if the pool's queue
    /// is full; the caller then rejects the request.
    /// </summary>
    bool TrySchedule(IStorageWork work);

    /// <summary>Reads one block from the disk, past all caches and queues, and then runs the work. Returns false if it cannot.</summary>
    bool TryProbeDisk(IStorageWork work) => TrySchedule(work);

    /// <summary>
    /// The store's format level: no data of a higher level has been written. A program that cannot read this level fails to open the store
    /// (<see cref="StorageTooNewException"/>). A new store has <see cref="FormatLevel.Zero"/>.
    /// </summary>
    FormatLevel Format { get; }

    /// <summary>
    /// Durably raises the format level; never lowers it. Call it before writing data of that level, which this program must support. It is
    /// thread-safe alongside reads and writes. A crash leaves the old level or the new one.
    /// </summary>
    /// <exception cref="StorageFullException">The disk is full. The level is unchanged.</exception>
    /// <exception cref="StorageFailedException">The disk failed. The level is unknown until the store is reopened.</exception>
    ValueTask RaiseFormatAsync(FormatLevel level);

    /// <summary>The approximate size of the store in bytes, for <c>status</c>.</summary>
    long ApproximateBytes();

    /// <summary>True if disk space is so low that dispensable data should be deleted before writes are rejected.</summary>
    bool IsRunningFull => false;

    /// <summary>The free space on the store's disk; null if it is unknown.</summary>
    long? FreeBytes => null;

    /// <summary>The size of the store's disk; null if it is unknown.</summary>
    long? DiskBytes => null;

    /// <summary>
    /// The size from which a batch of settled rows in key order is cheaper to commit, as a table file; 0 if there is none. Such a batch's
    /// Merkle leaves and index entries are committed before its rows, so a crash may keep them alone.
    /// </summary>
    int IngestedBytes => 0;

    /// <summary>True if row writes are being rejected because the disk is full.</summary>
    bool IsFull => false;

    /// <summary>The approximate size of a key range. May block on the disk, but reads no entries if the engine's index can tell.</summary>
    /// <exception cref="StorageFailedException">The range could not be read.</exception>
    long ApproximateBytes(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        var bytes = 0L;
        using var cursor = ScanOnce(area, lower, upper);
        while (cursor.MoveNext())
        {
            bytes += cursor.Key.Length + cursor.Value.Length;
        }

        return bytes;
    }
}

public enum GetResult : byte
{
    Absent = 0,
    Found = 1,
    NotCached = 2,
}

/// <summary>Work for the I/O pool. Implementations are pooled objects, so that a cold read costs no closure. Must not throw.</summary>
public interface IStorageWork
{
    /// <summary>Whether it usually takes microseconds unless it waits for the disk. Such works share a thread.</summary>
    bool IsShort => false;

    void Run();
}

/// <summary>A position in a scan. Key and value are valid until the next call.</summary>
public interface IStorageCursor : IDisposable
{
    /// <summary>Moves to the next entry, or to the first on the first call. Returns false at the end.</summary>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    bool MoveNext();

    /// <summary>
    /// Makes the next <see cref="MoveNext"/> go to the first entry at or after the key (in reverse, the last before it). The key must be
    /// ahead of the cursor and within its bounds.
    /// </summary>
    void SkipTo(ReadOnlySpan<byte> key);

    ReadOnlySpan<byte> Key { get; }

    ReadOnlySpan<byte> Value { get; }

    /// <summary>True if a scan of cached data has ended before its bound.</summary>
    bool NeedsDisk => false;
}
