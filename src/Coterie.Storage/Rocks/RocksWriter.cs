using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>The database's only write path. It runs on the commit thread, one call at a time.</summary>
/// <remarks>
/// Invariants: a synced commit returns after its fsync, which covers all earlier commits. After any failure other than a full disk, no
/// commit is attempted again.
/// Sealing: damage to the log's last record looks like a torn write, and would silently drop an acknowledged commit. So after a short idle
/// time, an empty record is appended and synced to prove that the last one was synced (<see cref="LogDamage"/>).
/// Ingestion: a large batch of copied rows becomes a table file, after its marks and index entries are synced to the log.
/// Folding: a row with many merge operands is occasionally rewritten whole, so that reads need not merge them (<see cref="MergeChains"/>).
/// </remarks>
internal sealed class RocksWriter(
    nint db, nint[] families, TimeSpan stallMax, SpaceGuard space, RocksIngestion ingestion, RocksCompactions compactions)
    : IDisposable
{
    /// <summary>The maximum number of rows whose merge operands are folded with the next batch. One batch rarely makes more rows due.</summary>
    private const int HighMax = 256;

    /// <summary>A row larger than this is folded only if its merge operands are large enough to justify rewriting it.</summary>
    private const int FoldedBytesMin = 1024;
    private const int RewriteFactorMax = 8;

    private static readonly TimeSpan StallPoll = TimeSpan.FromMilliseconds(1);

    private readonly nint _data = families[(int)StorageArea.Data];
    private readonly List<RemovedRange> _removed = [];
    private readonly nint _writeBatch = rocksdb_writebatch_create();
    private readonly nint _syncedWrite = WriteOptions(sync: true);
    private readonly nint _unsyncedWrite = WriteOptions(sync: false);
    private readonly nint _read = rocksdb_readoptions_create();
    private readonly MergeChains _chains = new();
    private readonly List<(byte[] Key, uint OperandBytes)> _high = [];
    private Exception? _failure;
    private bool _isSealDue;
    private long _errorsSeen;
    private long _seals;
    private long _folds;
    private long _stalls;
    private long _stallPolls;

    /// <summary>True after a fatal error; nothing more is written.</summary>
    public bool HasFailed => _failure is not null;

    /// <summary>The number of seal records written. Readable from any thread.</summary>
    public long Seals => Volatile.Read(ref _seals);

    /// <summary>The number of rows rewritten whole to fold their merge operands. Readable from any thread.</summary>
    public long Folds => Volatile.Read(ref _folds);

    /// <summary>How many batches have waited for a flush or a compaction, and about how long in all. Readable from any thread.</summary>
    public (long Count, TimeSpan Time) Stalls => (Volatile.Read(ref _stalls), StallPoll * Volatile.Read(ref _stallPolls));

    /// <summary>Writes a batch, and syncs it if it asks for that. Returns the error, or null on success.</summary>
    public Exception? Commit(StorageBatch batch)
    {
        if (_failure is not null)
        {
            return new StorageFailedException(_failure.Message, _failure.InnerException);
        }

        if (batch is { Count: 0, IsSynced: true })
        {
            return Sync();
        }

        if (space.IsCheckDue(batch.Bytes) && CheckSpace() is { } full && !(batch.MayUseReserve && space.HasRoomInReserve()))
        {
            return full;
        }

        FoldLongChains();
        var isIngested = batch.Bytes > Limits.WriterBatchBytesMax && !space.IsRunningOut && ingestion.TryPrepare(batch);
        Fill(batch, rows: !isIngested, others: true);
        _isSealDue = batch.IsSynced || isIngested;
        var status = WriteThroughStalls(_isSealDue ? _syncedWrite : _unsyncedWrite, stallMax);
        rocksdb_writebatch_clear(_writeBatch);
        if (status is null)
        {
            compactions.Reclaim(_removed);
        }

        _removed.Clear();
        return Outcome(status) ?? (isIngested && !ingestion.TryIngestPrepared() ? WriteRows(batch) : null);
    }

    /// <summary>Appends a synced empty record to the log, to prove that the last commit was synced. Called when idle.</summary>
    public unsafe void Seal()
    {
        if (_failure is null && _isSealDue && space.HasMinimalSpace)
        {
            _isSealDue = false;
            rocksdb_writebatch_put_log_data(_writeBatch, null, 0);
            var status = Write(_syncedWrite);
            rocksdb_writebatch_clear(_writeBatch);
            if (Outcome(status) is null)
            {
                Volatile.Write(ref _seals, _seals + 1);
            }
        }
    }

    private static nint WriteOptions(bool sync)
    {
        var options = rocksdb_writeoptions_create();
        rocksdb_writeoptions_set_sync(options, sync ? (byte)1 : (byte)0);
        rocksdb_writeoptions_set_no_slowdown(options, 1);
        return options;
    }

    private StorageFullException? CheckSpace()
    {
        var free = space.Free();
        compactions.LimitToSpace(free);
        return space.Problem(free);
    }

    // Writes the rows whose file was not ingested. The rest of their batch is applied, so it is too late to refuse it as "full".
    private Exception? WriteRows(StorageBatch batch)
    {
        Fill(batch, rows: true, others: false);
        var status = WriteThroughStalls(_syncedWrite, TimeSpan.MaxValue);
        rocksdb_writebatch_clear(_writeBatch);
        return _failure = status is null ? null : RocksErrors.Fatal(status);
    }

    // Syncs the log without writing a record, so it needs no space. Seal appends the proof of this sync at the next idle time.
    private unsafe Exception? Sync()
    {
        byte* error = null;
        rocksdb_flush_wal(db, 1, &error);
        _isSealDue = true;
        return Outcome(TakeError(error));
    }

    private Exception? Outcome(string? status)
    {
        if (status is null)
        {
            _errorsSeen = IntProperty(db, _data, "rocksdb.background-errors\0"u8);
            return null;
        }

        var failure = RocksErrors.OfCommit(status);
        if (failure is not StorageFullException)
        {
            _failure = failure;
        }

        return failure;
    }

    // Retries a write while RocksDB stalls for a memtable flush. RocksDB's own waiting is disabled, because it would block as long as the disk is full. This
    // loop gives up as soon as a background error has occurred since the last commit.
    private string? WriteThroughStalls(nint options, TimeSpan waitMax)
    {
        var waited = TimeSpan.Zero;
        while (true)
        {
            var status = Write(options);
            if (status is null || !RocksErrors.IsStall(status) || waited >= waitMax
                || IntProperty(db, _data, "rocksdb.background-errors\0"u8) != _errorsSeen)
            {
                return status;
            }

            Volatile.Write(ref _stalls, _stalls + (waited == TimeSpan.Zero ? 1 : 0));
            Volatile.Write(ref _stallPolls, _stallPolls + 1);
            Thread.Sleep(StallPoll);
            waited += StallPoll;
        }
    }

    private unsafe string? Write(nint options)
    {
        byte* error = null;
        rocksdb_write(db, options, _writeBatch, &error);
        return TakeError(error);
    }

    // Rewrites the queued rows whole, replacing their merge operands. It runs between batches, with no other writer, so it reads complete rows. The next batch
    // starts with the rewritten rows, and its own merges apply on top.
    private unsafe void FoldLongChains()
    {
        foreach (var (row, operandBytes) in _high)
        {
            byte* error = null;
            fixed (byte* key = row)
            {
                var slice = rocksdb_get_pinned_cf(db, _read, _data, key, (nuint)row.Length, &error);
                if (slice != 0)
                {
                    Fold(row, key, slice, operandBytes);
                    rocksdb_pinnableslice_destroy(slice);
                }
            }

            // Unreadable: skip folding. The next read of the row reports the corruption.
            _ = TakeError(error);
        }

        _high.Clear();
    }

    private unsafe void Fold(byte[] row, byte* key, nint slice, uint operandBytes)
    {
        nuint length;
        var value = rocksdb_pinnableslice_value(slice, &length);
        var least = length <= FoldedBytesMin ? 0 : (uint)(length / RewriteFactorMax);
        if (operandBytes < least)
        {
            _chains.Postponed(row, least);
            return;
        }

        rocksdb_writebatch_put_cf(_writeBatch, _data, key, (nuint)row.Length, value, length);
        _chains.Folded(row, least);
        Volatile.Write(ref _folds, _folds + 1);
    }

    private void CountMerge(ReadOnlySpan<byte> key, int operandBytes)
    {
        if (_chains.Add(key, operandBytes, out var bytes) && _high.Count < HighMax)
        {
            _high.Add((key.ToArray(), bytes));
        }
    }

    private unsafe void Fill(StorageBatch batch, bool rows, bool others)
    {
        foreach (var item in batch)
        {
            if (!(item.Area == StorageArea.Data ? rows : others))
            {
                continue;
            }

            var family = families[(int)item.Area];
            fixed (byte* key = item.Key, value = item.Value)
            {
                switch (item.Operation)
                {
                    case BatchOperation.Put:
                        rocksdb_writebatch_put_cf(_writeBatch, family, key, (nuint)item.Key.Length, value, (nuint)item.Value.Length);
                        break;
                    case BatchOperation.Merge or BatchOperation.MergeSettled:
                        rocksdb_writebatch_merge_cf(_writeBatch, family, key, (nuint)item.Key.Length, value, (nuint)item.Value.Length);
                        CountMerge(item.Key, item.Value.Length);
                        break;
                    case BatchOperation.Delete:
                        rocksdb_writebatch_delete_cf(_writeBatch, family, key, (nuint)item.Key.Length);
                        break;
                    case BatchOperation.DeleteRange when item.Key.SequenceCompareTo(item.Value) < 0:
                        rocksdb_writebatch_delete_range_cf(_writeBatch, family, key, (nuint)item.Key.Length, value, (nuint)item.Value.Length);
                        if (item.Area is StorageArea.Data or StorageArea.Indexes)
                        {
                            _removed.Add(new RemovedRange(family, item.Key.ToArray(), item.Value.ToArray()));
                        }

                        break;
                    case BatchOperation.DeleteRange:
                        break;
                    default:
                        throw new BrokenInvariantException($"unknown batch operation {item.Operation}");
                }
            }
        }
    }

    public void Dispose()
    {
        rocksdb_writeoptions_destroy(_syncedWrite);
        rocksdb_writeoptions_destroy(_unsyncedWrite);
        rocksdb_readoptions_destroy(_read);
        rocksdb_writebatch_destroy(_writeBatch);
    }
}
