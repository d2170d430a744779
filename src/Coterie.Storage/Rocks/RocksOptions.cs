using Coterie.Model.Formats;
using Coterie.Model.Messages;

namespace Coterie.Storage.Rocks;

/// <summary>Settings of the RocksDB engine. The defaults are modest, because three nodes share one machine in <c>coterie dev</c>.</summary>
public sealed record RocksOptions
{
    /// <summary>The database directory. It is created if missing, and must contain nothing else.</summary>
    public required string Path { get; init; }

    /// <summary>
    /// True if the machine went down with unsynced commits, so that the log may be torn or have gaps. Everything after the first gap is
    /// then dropped. If false, damage before the last commit prevents opening.
    /// </summary>
    public bool MayHaveLostTail { get; init; }

    /// <summary>
    /// The damage that has stopped a compaction of this store, and with it all writes; null if there was none. With it, the store opens
    /// without compactions, so that it can be used until it is replaced.
    /// </summary>
    public StorageCorruptException? CompactionDamage { get; init; }

    /// <summary>The highest format level to accept. Tests override it to simulate other program versions.</summary>
    public FormatLevel NewestFormat { get; init; } = FormatLevel.Newest;

    /// <summary>The size of the block cache, which holds uncompressed blocks of table files.</summary>
    public long BlockCacheBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary>The size of a memtable before it is flushed to a table file. Two memtables may exist at once.</summary>
    public long WriteBufferBytes { get; init; } = 32L * 1024 * 1024;

    /// <summary>The size of a batch that is ingested as a file. It is in memory several times, so it follows the cache's size.</summary>
    internal int IngestedBytes => (int)Math.Clamp(BlockCacheBytes / 16, 2 * Limits.WriterBatchBytesMax, RowsStored.WantedBytesMax);

    /// <summary>Zstandard's level for rows in the last level of files; null for LZ4. Level 3 makes JSON no smaller than 1.</summary>
    internal int? ZstandardLevel { get; init; } = 1;

    /// <summary>The log size that forces a flush, and so the most that a restart has to replay.</summary>
    public long LogBytesMax { get; init; } = 128L * 1024 * 1024;

    /// <summary>The free disk space below which writes are rejected, so that RocksDB still has room to flush its memtables.</summary>
    public long FreeBytesMin { get; init; } = 64L * 1024 * 1024;

    /// <summary>How many stores share the disk. Each of them needs a reserve of its own.</summary>
    public int StoresOnDisk { get; init; } = 1;

    /// <summary>The clock that spaces out the checks of free space, and times reads; null to check before each commit.</summary>
    public TimeProvider? Time { get; init; }

    /// <summary>The number of cores that the store may use.</summary>
    public int Cores { get; init; } = 1;

    /// <summary>The number of threads for cold reads, which may block on the disk. By default one for each core, and at least four.</summary>
    public int ReadThreads { get => field > 0 ? field : Math.Max(4, Cores); init; }

    /// <summary>The number of flushes and compactions that may run at once. RocksDB gives a quarter of them to flushes.</summary>
    internal int BackgroundJobs => Math.Clamp(Cores / 2, 2, 16);

    /// <summary>The number of threads that share a compaction of level 0, of which only one can run at a time.</summary>
    internal int Subcompactions => Math.Clamp(Cores / 2, 1, 4);

    /// <summary>The maximum number of cold reads waiting for a thread.</summary>
    public int QueuedReadsMax { get; init; } = Limits.StorageWorkQueuedMax;

    /// <summary>The maximum number of open table files.</summary>
    public int OpenFilesMax { get; init; } = 4_096;

    /// <summary>The idle time after which the last commit is sealed: a record is appended to the log to prove that it was synced.</summary>
    public TimeSpan SealAfter { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>How long a commit waits in a write stall before it is rejected as full.</summary>
    public TimeSpan StallMax { get; init; } = TimeSpan.FromSeconds(10);
}
