using System.Buffers;
using System.Runtime.InteropServices;
using Coterie.Model.Formats;
using Microsoft.Extensions.Logging;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>The RocksDB storage engine: one column family per storage area, with the row merge function as the merge operator.</summary>
/// <remarks>
/// Invariants: a synced commit returns after its fsync or throws; the native database outlives all reads and cursors. This class opens
/// and closes; <see cref="RocksReader"/> reads, and <see cref="RocksWriter"/> writes.
/// </remarks>
public sealed partial class RocksEngine : IStorageEngine
{
    private readonly RocksOptions _options;
    private readonly RowMergeFunction _merge;
    private readonly ILogger _logger;
    private readonly RocksSettings _settings;
    private readonly ReaderGate _gate = new();
    private readonly ReadPool _reads;
    private readonly ReadPool _probes = new(threads: 1, queuedMax: 1);
    private readonly string _probedFile;
    private readonly RocksWriter _writer;
    private readonly RocksFormat _format;
    private readonly RocksSnapshots _snapshots;
    private readonly CommitThread _commits;
    private readonly SpaceGuard _space;
    private readonly RocksCompactions _compactions;
    private readonly nint _db;
    private readonly nint[] _families = new nint[StorageAreas.Count];
    private readonly RocksReader _reader;
    private readonly TaskCompletionSource<StorageCorruptException> _damaged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _disposed;

    private RocksEngine(RocksOptions options, RocksSettings settings, RowMergeFunction merge, nint db, nint[] families, List<FormatMark> marks, ILogger logger)
    {
        _merge = merge;
        _options = options;
        _settings = settings;
        _db = db;
        var areas = LaterAreas.NamesAt(LevelOf(marks)).Length;
        families.AsSpan(0, areas).CopyTo(_families);
        _logger = logger;
        _reader = new RocksReader(db, _families, _gate, ReadFailure, snapshot: 0);
        _reads = new ReadPool(options.ReadThreads, options.QueuedReadsMax, options.Time);
        _probedFile = Path.Combine(options.Path, "CURRENT");
        _space = new SpaceGuard(options.Path, options.FreeBytesMin, () => Opened.Sum(Unflushed), options.StoresOnDisk)
        {
            Time = options.Time,
        };
        _compactions = new RocksCompactions(db, settings.TableFiles, _families, _space, _space.ReserveBytes, () => Flush())
        {
            Reclaims = options.CompactionDamage is null,
        };
        if (options.CompactionDamage is { } damage)
        {
            _damaged.SetResult(damage);
        }

        Ingestion = new RocksIngestion(db, Family(StorageArea.Data), settings.Families[(int)StorageArea.Data], options);
        Ingestion.TryClear();
        _writer = new RocksWriter(db, _families, options.StallMax, _space, Ingestion, _compactions);
        _format = new RocksFormat(db, settings.Mark, LevelOf(marks), families[areas..], _space, new LaterAreas(db, settings.Families, _families));
        _snapshots = new RocksSnapshots(db, options.Path, _space);
        _commits = new CommitThread(_writer.Commit, _writer.Seal, options.SealAfter);
    }

    /// <summary>The number of merge operands dropped because they could not be decoded. Any value but 0 needs investigation.</summary>
    public long UndecodableOperands => _settings.MergeOperator.UndecodableOperands;

    /// <summary>Completes with the first corruption that a read finds. The engine stays open, and intact data remains readable.</summary>
    public Task<StorageCorruptException> Damaged => _damaged.Task;

    public FormatLevel Format => _format.Level;

    public bool IsRunningFull => _space.IsRunningOut;

    public long? FreeBytes => _space.Free() is < long.MaxValue and var free ? free : null;

    public long? DiskBytes => _space.Size() is < long.MaxValue and var size ? size : null;

    public int IngestedBytes => _options.IngestedBytes;

    public bool IsFull
    {
        get
        {
            Enter();
            try
            {
                return _space.Problem() is not null;
            }
            finally
            {
                _gate.Leave();
            }
        }
    }

    /// <inheritdoc cref="RocksWriter.Stalls"/>
    public (long Count, TimeSpan Time) WriteStalls => _writer.Stalls;

    /// <summary>The engine's write path.</summary>
    internal RocksWriter Writer => _writer;

    internal RocksIngestion Ingestion { get; }

    /// <summary>The memory of the block cache, and of the open files of rows outside it.</summary>
    internal long TableMemoryBytes => IntProperty(_db, Family(StorageArea.Data), "rocksdb.block-cache-usage\0"u8)
        + IntProperty(_db, Family(StorageArea.Data), "rocksdb.estimate-table-readers-mem\0"u8);

    /// <summary>Opens or creates the database in <see cref="RocksOptions.Path"/>. Blocks while the log is replayed.</summary>
    /// <exception cref="StorageCorruptException">The store is damaged; the message names the file. At most a torn end was cut.</exception>
    /// <exception cref="StorageFailedException">The store is locked by another process, or is unreadable.</exception>
    /// <exception cref="StorageTooNewException">This program cannot read the store's format level.</exception>
    public static unsafe RocksEngine Open(RocksOptions options, RowMergeFunction merge, ILogger<RocksEngine> logger)
    {
        RocksLibrary.EnsureLoaded();
        Directory.CreateDirectory(options.Path);

        // The format level is in the manifest, so a torn write is cut from that first. No version has a use for one.
        var unreadable = ManifestCut.Apply(options.Path);

        // Nothing else that a newer program wrote may be validated, truncated or deleted.
        var marks = FormatMark.Of(options.Path);
        if (LevelOf(marks) > options.NewestFormat)
        {
            throw new StorageTooNewException($"The store in {options.Path}", marks[0].Level, options.NewestFormat, marks[0].FirstVersion);
        }

        RocksScrub.Clear(options.Path);
        RocksSnapshots.ClearHidden(options.Path);
        var exists = StoreCheck.Exists(options.Path);
        unreadable += LogCut.Apply(options.Path, mayHaveGaps: options.MayHaveLostTail);
        var settings = new RocksSettings(options, merge, logger, create: !exists);
        try
        {
            var db = OpenDatabase(options.Path, settings, marks, unreadable, out var families);
            if (unreadable.Length > 0)
            {
                LogTorn(logger, unreadable);
            }

            return new RocksEngine(options, settings, merge, db, families, marks, logger);
        }
        catch
        {
            settings.Dispose();
            throw;
        }
    }

    public ValueTask CommitAsync(StorageBatch batch)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
        return _commits.CommitAsync(batch);
    }

    public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        _reader.Get(area, key, destination, cachedOnly);

    public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        _reader.Scan(area, lower, upper, reverse);

    public IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        _reader.ScanCached(area, lower, upper, reverse);

    public IStorageCursor ScanOnce(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        _reader.ScanOnce(area, lower, upper);

    public IEngineSnapshot OpenSnapshot() => _reader.OpenSnapshot();

    public bool TrySchedule(IStorageWork work)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
        return _reads.TrySchedule(work);
    }

    public bool TryProbeDisk(IStorageWork work) => _probes.TrySchedule(new UncachedRead(_probedFile, work));

    public ValueTask RaiseFormatAsync(FormatLevel level) => RaiseAsync(level, from: null, before: null);

    /// <summary>Like <see cref="RaiseFormatAsync"/>, but first takes a snapshot that the previous program version can run on. That snapshot replaces any left
    /// by an interrupted or abandoned upgrade to this level.</summary>
    /// <param name="level">The new format level.</param>
    /// <param name="from">The level that the data really needs. A store above it, left by an abandoned upgrade, is first lowered to it, and then snapshotted
    /// and raised again. If null, a store that is already at the new level is left alone.</param>
    /// <exception cref="StorageFullException">The disk is full. The level is unchanged.</exception>
    /// <exception cref="StorageFailedException">The snapshot could not be made, or the disk failed.</exception>
    public ValueTask RaiseFormatAfterSnapshotAsync(FormatLevel level, FormatLevel? from = null) => RaiseAsync(level, from, () =>
    {
        var name = SnapshotName.Before(level);
        _snapshots.Replace(name);
        LogKept(Format, level, name);
    });

    /// <summary>
    /// Takes a named snapshot of the committed data, and completes when it is durable. Reads and writes continue. It uses hard links, so it
    /// takes space only for files that the store has since dropped.
    /// </summary>
    /// <exception cref="StorageFullException">The disk is full.</exception>
    /// <exception cref="StorageFailedException">The snapshot could not be created.</exception>
    public Task<SnapshotResult> SnapshotAsync(string name) => RunAsync(() => _snapshots.Make(name));

    /// <summary>Takes a temporary, unnamed snapshot, which the caller copies and then disposes.</summary>
    /// <exception cref="StorageFullException">The disk is full.</exception>
    /// <exception cref="StorageFailedException">The snapshot could not be created.</exception>
    public Task<TemporarySnapshot> TemporarySnapshotAsync() => RunAsync(_snapshots.MakeTemporary);

    /// <summary>Lists the snapshots, oldest first.</summary>
    public Task<List<StoreSnapshot>> ListSnapshotsAsync() => RunAsync(_snapshots.List);

    /// <returns>Whether a snapshot of that name existed.</returns>
    /// <exception cref="StorageFailedException">The snapshot could not be removed.</exception>
    public Task<bool> ClearSnapshotAsync(string name) => RunAsync(() => _snapshots.Clear(name));

    /// <summary>Rewrites all files, so that none keeps a value that was deleted or replaced before. Reads and writes continue.</summary>
    /// <param name="patience">How long to wait for reads that still use the old data.</param>
    /// <returns>Why old data may be left; null on success.</returns>
    public Task<string?> CompactAsync(TimeSpan patience) => RunAsync(() => _writer.HasFailed
        ? "the store has failed"
        : Flush() ?? new FullCompaction(_db, Opened, _options.Path, patience, () => Volatile.Read(ref _disposed) != 0).Run());

    public long ApproximateBytes() => SumOfFamilies(Held);

    /// <summary>RocksDB's estimate of the bytes that compactions must rewrite until every level has its intended size.</summary>
    public long CompactionDebtBytes() => SumOfFamilies(family => IntProperty(_db, family, "rocksdb.estimate-pending-compaction-bytes\0"u8));

    public long ApproximateBytes(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        Enter();
        try
        {
            return ApproximateSize(_db, Family(area), lower, upper, out var error) is var bytes && error is null ? bytes : throw new StorageFailedException(error);
        }
        finally
        {
            _gate.Leave();
        }
    }

    /// <summary>
    /// Verifies every block of the table files by reading it from disk, and blocks until done. Corruption is also reported through
    /// <see cref="Damaged"/>. Returns the number of key and value bytes read.
    /// </summary>
    /// <exception cref="StorageCorruptException">A block is corrupt; the message names the file.</exception>
    /// <exception cref="StorageFailedException">The scrub could not be run.</exception>
    /// <exception cref="OperationCanceledException">The scrub was cancelled.</exception>
    public long Scrub(long bytesPerSecond, CancellationToken cancellationToken)
    {
        Enter();
        try
        {
            return RocksScrub.Run(_db, _options, LaterAreas.NamesAt(Format), _merge, _logger, bytesPerSecond, cancellationToken);
        }
        catch (StorageCorruptException damage)
        {
            _damaged.TrySetResult(damage);
            throw;
        }
        finally
        {
            _gate.Leave();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        await _commits.DisposeAsync();
        await _compactions.DisposeAsync();
        await _reads.DisposeAsync();
        await _probes.DisposeAsync();
        await _gate.CloseAsync();
        Close();
    }

    private static FormatLevel LevelOf(List<FormatMark> marks) => marks.Count == 0 ? FormatLevel.Zero : marks[0].Level;

    /// <param name="families">The column family handles: first those of the areas, then those of the format marks.</param>
    private static unsafe nint OpenDatabase(string path, RocksSettings settings, List<FormatMark> marks, string tail, out nint[] families)
    {
        var areas = LaterAreas.NamesAt(LevelOf(marks));
        nint[] names = [.. areas.Concat(marks.Select(static mark => mark.Name)).Select(Marshal.StringToCoTaskMemUTF8)];
        nint[] options = [.. settings.Families[..areas.Length], .. marks.Select(_ => settings.Mark)];
        families = new nint[names.Length];
        byte* error = null;
        nint db;
        fixed (nint* name = names, option = options, family = families)
        {
            db = rocksdb_open_column_families(settings.Database, path, families.Length, name, option, family, &error);
        }

        Array.ForEach(names, Marshal.FreeCoTaskMem);
        var status = TakeError(error);
        return status is null ? db : throw RocksErrors.OfOpen(status, path, tail);
    }

    private Exception ReadFailure(string status)
    {
        var failure = RocksErrors.OfRead(status);
        if (failure is StorageCorruptException damage)
        {
            _damaged.TrySetResult(damage);
        }

        return failure;
    }

    private ValueTask RaiseAsync(FormatLevel level, FormatLevel? from, Action? before)
    {
        Check.That(level <= _options.NewestFormat, "a store is not raised to a level that this program does not read");
        return level <= Format && !(from < Format) ? ValueTask.CompletedTask : new ValueTask(RunAsync(() =>
        {
            _format.Raise(level, from, before);
            return true;
        }));
    }

    /// <summary>Runs long blocking work on a dedicated thread, and keeps the database open meanwhile.</summary>
    private async Task<T> RunAsync<T>(Func<T> work)
    {
        Enter();
        try
        {
            return await Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        finally
        {
            _gate.Leave();
        }
    }

    private void Enter() => ObjectDisposedException.ThrowIf(!_gate.TryEnter(), this);

    /// <summary>The open column families. Some areas exist only from a certain format level.</summary>
    private nint[] Opened => Array.FindAll(_families, static family => family != 0);

    private nint Family(StorageArea area) => _families[(int)area];

    private long SumOfFamilies(Func<nint, long> property)
    {
        Enter();
        try
        {
            return Opened.Sum(property);
        }
        finally
        {
            _gate.Leave();
        }
    }

    private long Held(nint family) => IntProperty(_db, family, "rocksdb.live-sst-files-size\0"u8) + Unflushed(family);

    private long Unflushed(nint family) => IntProperty(_db, family, "rocksdb.cur-size-all-mem-tables\0"u8);

    private void Close()
    {
        // Flushes, so that the next start replays no log and no data depends on a log's tail. If the flush fails, the log still has everything.
        if (Flush() is { } status)
        {
            LogNotFlushed(_options.Path, status);
        }

        rocksdb_cancel_all_background_work(_db, 1);
        _reader.Dispose();
        _writer.Dispose();
        _format.Dispose();
        Array.ForEach(Opened, rocksdb_column_family_handle_destroy);
        rocksdb_close(_db);
        _settings.Dispose();
    }

    /// <summary>Flushes all memtables. Returns the error, or null on success.</summary>
    private unsafe string? Flush()
    {
        if (_writer.HasFailed)
        {
            return null;
        }

        var flush = rocksdb_flushoptions_create();
        rocksdb_flushoptions_set_wait(flush, 1);
        byte* error = null;
        var opened = Opened;
        fixed (nint* families = opened)
        {
            rocksdb_flush_cfs(_db, flush, families, opened.Length, &error);
        }

        rocksdb_flushoptions_destroy(flush);
        return TakeError(error);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A crash or a power cut has interrupted a write before it was synced: {Cut}")]
    private static partial void LogTorn(ILogger logger, string cut);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "The store goes from format level {Old} to {New}; its previous state is saved as the snapshot {Name}. "
            + "Keep that for as long as you may want to go back")]
    private partial void LogKept(FormatLevel old, FormatLevel @new, string name);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The store in {Path} was closed without writing out its memory; the next start replays the log. {Status}")]
    private partial void LogNotFlushed(string path, string status);
}
