using System.Buffers;
using System.Runtime.InteropServices;
using Coterie.Model;
using Coterie.Model.Formats;
using Microsoft.Extensions.Logging;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>
/// One RocksDB database: a column family an area, the model's join as its merge operator.
/// </summary>
/// <remarks>
/// Invariants: a commit that is to be synced returns after its fsync or throws; the native database outlives every read and cursor inside it.
/// Opening, reading and closing are here; <see cref="RocksWriter"/> is the writing half.
/// </remarks>
public sealed partial class RocksEngine : IStorageEngine
{
    private const int BlockCacheTier = 1;

    private readonly RocksOptions _options;
    private readonly RowMergeFunction _merge;
    private readonly ILogger _logger;
    private readonly RocksSettings _settings;
    private readonly ReaderGate _gate = new();
    private readonly ReadPool _reads;
    private readonly RocksWriter _writer;
    private readonly RocksFormat _format;
    private readonly RocksSnapshots _snapshots;
    private readonly CommitThread _commits;
    private readonly SpaceGuard _space;
    private readonly RocksCompactions _compactions;
    private readonly nint _db;
    private readonly nint[] _families = new nint[StorageAreas.Count];
    private readonly nint _read;
    private readonly nint _cachedRead;
    private readonly TaskCompletionSource<StorageCorruptException> _damaged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Func<string, Exception> _readFailure;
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
        _read = rocksdb_readoptions_create();
        _cachedRead = rocksdb_readoptions_create();
        rocksdb_readoptions_set_read_tier(_cachedRead, BlockCacheTier);
        _reads = new ReadPool(options.ReadThreads, options.QueuedReadsMax);
        _space = new SpaceGuard(options.Path, options.FreeBytesMin, () => Opened.Sum(Unflushed));
        _compactions = new RocksCompactions(db, settings.TableFiles, _families, _space, options.FreeBytesMin, () => Flush());
        _writer = new RocksWriter(db, _families, options.StallMax, _space, _compactions);
        _format = new RocksFormat(db, settings.Mark, LevelOf(marks), families[areas..], _space, new LaterAreas(db, settings.Families, _families));
        _snapshots = new RocksSnapshots(db, options.Path, _space);
        _readFailure = ReadFailure;
        _commits = new CommitThread(_writer.Commit, _writer.Seal, options.SealAfter);
    }

    /// <summary>Operands that could not be decoded and were left out of merges. Anything but 0 is a reason to look.</summary>
    public long UndecodableOperands => _settings.MergeOperator.UndecodableOperands;

    /// <summary>Completes, with the first that was met, when a read meets damage. The engine stays open: what is intact can be read.</summary>
    public Task<StorageCorruptException> Damaged => _damaged.Task;

    public FormatLevel Format => _format.Level;

    public bool IsRunningFull => _space.IsRunningOut;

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

    /// <summary>What the writing half has done.</summary>
    internal RocksWriter Writer => _writer;

    /// <summary>Opens the database in <see cref="RocksOptions.Path"/>, or makes it. Blocks: replays the log.</summary>
    /// <exception cref="StorageCorruptException">What is on the disk is damaged; the message names the file. Nothing was changed.</exception>
    /// <exception cref="StorageFailedException">It cannot be opened: locked by another process, unreadable.</exception>
    /// <exception cref="StorageTooNewException">It has a format level that this program does not read. Nothing was changed.</exception>
    public static unsafe RocksEngine Open(RocksOptions options, RowMergeFunction merge, ILogger<RocksEngine> logger)
    {
        Directory.CreateDirectory(options.Path);

        // Before anything else: what a newer program has written is not this one's to judge, to cut off or to clear away.
        var marks = FormatMark.Of(options.Path);
        if (LevelOf(marks) > options.NewestFormat)
        {
            throw new StorageTooNewException($"The store in {options.Path}", marks[0].Level, options.NewestFormat, marks[0].FirstVersion);
        }

        RocksScrub.Clear(options.Path);
        RocksSnapshots.ClearHidden(options.Path);
        if (options.MayHaveLostTail && LogCut.Apply(options.Path) is { Length: > 0 } cut)
        {
            LogCutOff(logger, cut);
        }

        if (ManifestCut.Apply(options.Path) is { Length: > 0 } unfinished)
        {
            LogUnfinished(logger, unfinished);
        }

        var exists = StoreCheck.Exists(options.Path, out var tail);
        var settings = new RocksSettings(options, merge, logger, create: !exists);
        try
        {
            var db = OpenDatabase(options.Path, settings, marks, tail, out var families);
            if (tail.Length > 0)
            {
                LogTail(logger, tail);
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

    public unsafe GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly)
    {
        Enter();
        try
        {
            byte* error = null;
            nint slice;
            fixed (byte* keyPointer = key)
            {
                slice = rocksdb_get_pinned_cf(_db, cachedOnly ? _cachedRead : _read, Family(area), keyPointer, (nuint)key.Length, &error);
            }

            if (error is not null)
            {
                return NotCachedOrThrow(error);
            }

            if (slice == 0)
            {
                return GetResult.Absent;
            }

            CopyAndFree(slice, destination);
            return GetResult.Found;
        }
        finally
        {
            _gate.Leave();
        }
    }

    public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse)
    {
        Enter();
        return new RocksCursor(_gate, _readFailure, _db, Family(area), lower, upper, reverse);
    }

    public IStorageCursor ScanOnce(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        Enter();
        return new RocksCursor(_gate, _readFailure, _db, Family(area), lower, upper, reverse: false, isOnce: true);
    }

    public bool TrySchedule(IStorageWork work)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
        return _reads.TrySchedule(work);
    }

    public ValueTask RaiseFormatAsync(FormatLevel level) => RaiseAsync(level, from: null, before: null);

    /// <summary>
    /// As <see cref="RaiseFormatAsync"/>, and keeps the store as it is before as a snapshot, with which the program before can go on. An attempt that did not come to
    /// the end has left one, and so has a level that was given up again: the new one takes the place of it.
    /// </summary>
    /// <param name="level">The new one.</param>
    /// <param name="from">Nothing above it is stored but what came to nothing: a store that has the new level already is kept once more, as one of this level. Null: then nothing happens.</param>
    /// <exception cref="StorageFullException">No space. The level is what it was.</exception>
    /// <exception cref="StorageFailedException">The snapshot could not be made, or the disk failed.</exception>
    public ValueTask RaiseFormatAfterSnapshotAsync(FormatLevel level, FormatLevel? from = null) => RaiseAsync(level, from, () =>
    {
        var name = SnapshotName.Before(level);
        _snapshots.Replace(name);
        LogKept(Format, level, name);
    });

    /// <summary>
    /// Keeps what has been committed as a snapshot: a store of its own beside this one, by hard links to the same files, so that it takes space only for what the store
    /// has no use for any more. Completes when it is durable; writes and reads go on.
    /// </summary>
    /// <exception cref="StorageFullException">No space.</exception>
    /// <exception cref="StorageFailedException">It could not be made.</exception>
    public Task<SnapshotResult> SnapshotAsync(string name) => RunAsync(() => _snapshots.Make(name));

    /// <summary>The same without a name, for who copies it to somewhere else and gives it back.</summary>
    /// <exception cref="StorageFullException">No space.</exception>
    /// <exception cref="StorageFailedException">It could not be made.</exception>
    public Task<LentStore> LendAsync() => RunAsync(_snapshots.Lend);

    /// <summary>The oldest first.</summary>
    public Task<List<StoreSnapshot>> ListSnapshotsAsync() => RunAsync(_snapshots.List);

    /// <returns>Whether there was one of that name.</returns>
    /// <exception cref="StorageFailedException">It could not be removed.</exception>
    public Task<bool> ClearSnapshotAsync(string name) => RunAsync(() => _snapshots.Clear(name));

    public long ApproximateBytes()
    {
        Enter();
        try
        {
            return Opened.Sum(Held);
        }
        finally
        {
            _gate.Leave();
        }
    }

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
    /// Reads every block of the table files again, from the disk, and blocks its thread for as long as that takes. What is found damaged is told by
    /// <see cref="Damaged"/> too. Returns how many bytes of keys and values there were.
    /// </summary>
    /// <exception cref="StorageCorruptException">A block is not what was written; the message names the file.</exception>
    /// <exception cref="StorageFailedException">It could not be done.</exception>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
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
        await _gate.CloseAsync();
        Close();
    }

    private static FormatLevel LevelOf(List<FormatMark> marks) => marks.Count == 0 ? FormatLevel.Zero : marks[0].Level;

    /// <param name="families">The areas', then the marks'.</param>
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

    private static unsafe void CopyAndFree(nint slice, IBufferWriter<byte> destination)
    {
        try
        {
            nuint length;
            var value = rocksdb_pinnableslice_value(slice, &length);
            destination.Write(new ReadOnlySpan<byte>(value, checked((int)length)));
        }
        finally
        {
            rocksdb_pinnableslice_destroy(slice);
        }
    }

    private unsafe GetResult NotCachedOrThrow(byte* error)
    {
        if (RocksErrors.IsNotCached(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(error)))
        {
            rocksdb_free(error);
            return GetResult.NotCached;
        }

        throw ReadFailure(TakeError(error)!);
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

    /// <summary>Runs what blocks for longer than a read on a thread of its own, inside the open database.</summary>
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

    /// <summary>Some areas come with a format level.</summary>
    private nint[] Opened => Array.FindAll(_families, static family => family != 0);

    private nint Family(StorageArea area) => _families[(int)area];

    private long Held(nint family) => IntProperty(_db, family, "rocksdb.live-sst-files-size\0"u8) + Unflushed(family);

    private long Unflushed(nint family) => IntProperty(_db, family, "rocksdb.cur-size-all-mem-tables\0"u8);

    private void Close()
    {
        // A clean stop leaves nothing to replay, and nothing that only the tail of a log holds. If it fails the log still has everything.
        if (Flush() is { } status)
        {
            LogNotFlushed(_options.Path, status);
        }

        rocksdb_cancel_all_background_work(_db, 1);
        rocksdb_readoptions_destroy(_read);
        rocksdb_readoptions_destroy(_cachedRead);
        _writer.Dispose();
        _format.Dispose();
        Array.ForEach(Opened, rocksdb_column_family_handle_destroy);
        rocksdb_close(_db);
        _settings.Dispose();
    }

    /// <summary>Returns why it failed, or null.</summary>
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

    [LoggerMessage(Level = LogLevel.Warning, Message = "The last record of a log was cut off, as by a crash in the middle of a write that was not acknowledged: {Tail}")]
    private static partial void LogTail(ILogger logger, string tail);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The last change to the list of the store's files was cut short by a crash before it had an effect: {Cut}")]
    private static partial void LogUnfinished(ILogger logger, string cut);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The machine went down while writes were not synced, and the log has a gap: {Cut}")]
    private static partial void LogCutOff(ILogger logger, string cut);

    [LoggerMessage(Level = LogLevel.Information, Message = "The store goes from format level {Old} to {New}; its previous state is saved as the snapshot {Name}. Keep that for as long as you may want to go back")]
    private partial void LogKept(FormatLevel old, FormatLevel @new, string name);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The store in {Path} was closed without writing out its memory; the next start replays the log. {Status}")]
    private partial void LogNotFlushed(string path, string status);
}
