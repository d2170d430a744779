using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Coterie.Model.Threading;
using Coterie.Storage.Delays;
using Coterie.Storage.Merkle;
using Microsoft.Extensions.Logging;

namespace Coterie.Storage.Writer;

/// <summary>
/// Group commit: one loop drains the queue into a batch, commits it with one fsync, and only then completes each write. The next batch
/// accumulates during the commit, so batch size follows the load and no write is delayed to fill a batch.
/// </summary>
/// <remarks>
/// Invariants: each write completes exactly once, in queue order, except for those that may go ahead (<see cref="IPendingWrite.IsUrgent"/>,
/// <see cref="IPendingWrite.OnlyMerges"/>). None completes as durable before the engine's commit returns, or after the engine has failed.
/// A batch is synced unless the mode allows otherwise and nothing in it requires a sync; <see cref="StopAsync"/> syncs everything in every
/// mode. The loop is one async method on its caller's scheduler, with no thread of its own, and queuing a write does not allocate.
/// </remarks>
public sealed partial class StorageWriter : IStorageWriter
{
    /// <summary>After so many batches without a write from the queue, small writes stop passing it.</summary>
    private const int QueueSkippedMax = 4;

    private readonly IStorageEngine _engine;
    private readonly StorageWriterOptions _options;
    private readonly MerkleLeaves? _leaves;
    private readonly ILogger _logger;
    private readonly Channel<IPendingWrite> _queue;

    // The writes that go before those in the queue. Both together keep the queue's limits.
    private readonly Channel<IPendingWrite> _ahead;
    private readonly AsyncSignal _queued = new();
    private readonly StorageBatch _batch = new();
    private readonly StorageBatch _nothing = new() { IsSynced = true };
    private readonly List<IPendingWrite> _writes = [];
    private Task? _loop;
    private long _takenBytes;
    private bool _failed;
    private bool _full;

    // Whether the engine has unsynced batches, and whether the next batch must sync. Other threads request a sync; the loop performs it.
    private bool _hasUnsynced;
    private bool _isSyncDue;

    // How many of the queue's writes are worth passing, how many must not be passed, and how many batches in a row took none of them.
    private int _largeQueued;
    private int _fencesQueued;
    private int _queueSkipped;

    // The counters behind Counts. Queued bytes and rejected writes change on any thread, the others only on the loop.
    private long _queuedBytes;
    private long _refusedWrites;
    private long _durableWrites;
    private long _syncs;
    private long _syncedBytes;
    private long _fullWrites;
    private long _failedWrites;

    /// <param name="engine">The storage engine. Only this loop may write to it.</param>
    /// <param name="options">The queue and batch limits, and the sync mode.</param>
    /// <param name="logger">Receives events that an operator should know about.</param>
    /// <param name="leaves">The Merkle leaves to mark for each row write; null if this store is not compared with other replicas.</param>
    /// <param name="listeners">Notified of every batch; null if there are none.</param>
    public StorageWriter(IStorageEngine engine, StorageWriterOptions options, ILogger<StorageWriter> logger, MerkleLeaves? leaves = null, IReadOnlyList<IWriteListener>? listeners = null)
    {
        Check.That(options.QueuedWritesMax > 0 && options.QueuedBytesMax > 0 && options.BatchBytesMax > 0);
        _engine = engine;
        _options = options;
        _leaves = leaves;
        Listeners = listeners ?? [];
        _logger = logger;
        var capacity = new BoundedChannelOptions(options.QueuedWritesMax + Limits.WriterReservedWrites) { SingleReader = true };
        (_queue, _ahead) = (Channel.CreateBounded<IPendingWrite>(capacity), Channel.CreateBounded<IPendingWrite>(capacity));
    }

    /// <summary>
    /// Called once, on the loop, when the engine has failed permanently and the node must stop. Queued writes then complete as
    /// <see cref="WriteResult.Failed"/>, and new ones are rejected.
    /// </summary>
    public Action<StorageFailedException>? EngineFailed { get; set; }

    /// <summary>Components that are notified of each batch. One that is added later may see only the end of a batch.</summary>
    public IReadOnlyList<IWriteListener> Listeners { get; set; }

    /// <summary>Components that add derived operations to each batch. Set them before the first write.</summary>
    public IReadOnlyList<IBatchFollower> Followers { get; set; } = [];

    /// <summary>Times the commits; null for no timing.</summary>
    public DelayMeter? Delays { get; init; }

    /// <summary>Times the large batches; null for no timing.</summary>
    public WriterPace? Pace { get; init; }

    /// <summary>The time that the queue may need, by <see cref="Pace"/>, before large new writes are rejected.</summary>
    public TimeSpan LagMax { get; init; } = TimeSpan.MaxValue;

    public ProgressMark Progress { get; } = new("the storage writer");

    public StorageWriterCounts Counts => new(
        QueuedWrites,
        Volatile.Read(ref _queuedBytes),
        Volatile.Read(ref _durableWrites),
        Volatile.Read(ref _syncs),
        Volatile.Read(ref _syncedBytes),
        Volatile.Read(ref _refusedWrites),
        Volatile.Read(ref _fullWrites),
        Volatile.Read(ref _failedWrites));

    /// <summary>Whether the queue has room outside its reserve. Threads that race may each take one place of the reserve.</summary>
    private bool HasRoom => QueuedWrites < _options.QueuedWritesMax;

    private bool MayPassQueue =>
        Volatile.Read(ref _largeQueued) > 0 && Volatile.Read(ref _fencesQueued) == 0 && Volatile.Read(ref _queueSkipped) < QueueSkippedMax;

    private int QueuedWrites => _queue.Reader.Count + _ahead.Reader.Count;

    /// <summary>Starts the loop on the caller's scheduler.</summary>
    public void Start()
    {
        Check.That(_loop is null);
        _loop = RunAsync();
    }

    public bool TryEnqueue(IPendingWrite write)
    {
        // An empty queue accepts a write larger than the queue's byte limit. Such a write is of legal size, and could never succeed otherwise.
        var bytes = write.Bytes;
        var queued = Interlocked.Add(ref _queuedBytes, bytes);
        var bytesMax = _options.QueuedBytesMax + (write.MayUseReserve ? Limits.WriterReservedBytes : 0);
        var fits = queued == bytes || (queued <= bytesMax && !(IsTooLarge(bytes, ahead: queued - bytes) && write.IsNewLoad));
        if (fits && (write.MayUseReserve || HasRoom) && TryAdd(write, bytes))
        {
            _queued.Set();
            return true;
        }

        Interlocked.Add(ref _queuedBytes, -bytes);
        Interlocked.Increment(ref _refusedWrites);
        return false;
    }

    /// <summary>Requests a sync of unsynced writes, with the next batch or at once if idle. Does nothing if all are synced.</summary>
    public void RequestSync()
    {
        if (Volatile.Read(ref _hasUnsynced))
        {
            Volatile.Write(ref _isSyncDue, true);

            // Wakes the loop. If the queue is full, no wake-up is needed: the next batch of queued writes performs the sync.
            if (HasRoom)
            {
                _queue.Writer.TryWrite(Nudge.Instance);
            }

            _queued.Set();
        }
    }

    /// <summary>Rejects new writes, commits and syncs the queued ones, and completes after the last of them has completed.</summary>
    public Task StopAsync()
    {
        Close();
        _queued.Set();
        return _loop ?? Task.CompletedTask;
    }

    private bool TryAdd(IPendingWrite write, int bytes)
    {
        if (write.IsUrgent || (MayPassQueue && !IsWorthPassing(bytes) && write.OnlyMerges))
        {
            return _ahead.Writer.TryWrite(write);
        }

        CountInQueue(write, bytes, 1);
        if (_queue.Writer.TryWrite(write))
        {
            return true;
        }

        CountInQueue(write, bytes, -1);
        return false;
    }

    private bool IsWorthPassing(int bytes) => bytes > _options.BatchBytesMax / 4;

    private void CountInQueue(IPendingWrite write, int bytes, int change)
    {
        if (write.MayUseReserve)
        {
            Interlocked.Add(ref _fencesQueued, change);
        }
        else if (IsWorthPassing(bytes))
        {
            Interlocked.Add(ref _largeQueued, change);
        }
    }

    private void Close()
    {
        _ahead.Writer.TryComplete();
        _queue.Writer.TryComplete();
    }

    /// <summary>
    /// Whether a large write would delay the small ones after it for too long, or take the queue's last eighth from them. One that has
    /// little ahead of it is always accepted, so large writes go on at the disk's pace.
    /// </summary>
    private bool IsTooLarge(long bytes, long ahead) => bytes >= Limits.WriterLargeWriteBytes && ahead >= Limits.WriterLargeWriteBytes
        && (ahead + bytes > _options.QueuedBytesMax / 8 * 7 || Pace?.TimeFor(ahead) > LagMax);

    private async Task RunAsync()
    {
        while (!_queue.Reader.Completion.IsCompleted || !_ahead.Reader.Completion.IsCompleted)
        {
            await _queued.WaitAsync();
            for (Progress.Step(); FillBatch(); Progress.Step())
            {
                await CommitBatchAsync();
            }

            Progress.Rest();
        }

        if (_hasUnsynced && !_failed)
        {
            _batch.Clear();
            Volatile.Write(ref _isSyncDue, true);
            if (await CommitToEngineAsync() == WriteResult.Full)
            {
                Fail(new StorageFailedException("What was acknowledged before could not be synced: the disk is full."));
            }
        }
    }

    /// <summary>Moves queued writes into the batch. Returns false if the queue is empty.</summary>
    private bool FillBatch()
    {
        _batch.Clear();
        _writes.Clear();
        _takenBytes = 0;
        Pace?.BeginBatch();
        var (any, anyOfQueue) = (false, false);
        while (NextSource(isFirst: !any) is var from && from.TryPeek(out var write) && (!any || MayJoinBatch(write)) && from.TryRead(out _))
        {
            _batch.MayUseReserve = write.MayUseReserve && (!any || _batch.MayUseReserve);
            any = true;
            var bytes = write.Bytes;
            _takenBytes += bytes;
            Interlocked.Add(ref _queuedBytes, -bytes);
            if (from == _queue.Reader)
            {
                anyOfQueue = true;
                CountInQueue(write, bytes, -1);
            }

            Append(write);
        }

        Volatile.Write(ref _queueSkipped, anyOfQueue || _queue.Reader.Count == 0 ? 0 : _queueSkipped + 1);
        return any;
    }

    /// <summary>
    /// The queue is looked at first, so that a barrier in it comes after every earlier write that went ahead. Only a large write that has
    /// been skipped goes before those, or a stream of small writes would keep it waiting for ever.
    /// </summary>
    private ChannelReader<IPendingWrite> NextSource(bool isFirst) => _queue.Reader.TryPeek(out var head)
        && ((isFirst && _queueSkipped > 0 && !head.MayUseReserve && IsWorthPassing(head.Bytes)) || !_ahead.Reader.TryPeek(out _))
            ? _queue.Reader
            : _ahead.Reader;

    /// <summary>
    /// A write that fills a batch by itself gets its own, so that those before it do not wait for it. On a full disk, so do writes that
    /// may use the reserve.
    /// </summary>
    private bool MayJoinBatch(IPendingWrite next) => _batch.Bytes + FollowingBytes() < _options.BatchBytesMax
        && next.Bytes < _options.BatchBytesMax
        && (!_full || next.MayUseReserve == _batch.MayUseReserve);

    private int FollowingBytes()
    {
        var bytes = 0;
        for (var i = 0; i < Followers.Count; i++)
        {
            bytes += Followers[i].Bytes;
        }

        return bytes;
    }

    private void Append(IPendingWrite write)
    {
        var count = _batch.Count;
        var bytes = _batch.Bytes;
        try
        {
            write.AppendTo(_batch);
            _writes.Add(write);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // A write that fails to serialize must not fail the rest of the batch.
            _batch.Rewind(count, bytes);
            LogBrokenWrite(exception);
            _failedWrites++;
            write.Completed(WriteResult.Failed);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask CommitBatchAsync()
    {
        if (_writes.Count == 0)
        {
            return;
        }

        var result = _failed ? WriteResult.Failed : await CommitToEngineAsync();
        if (result == WriteResult.Full && Volatile.Read(ref _isSyncDue) && Volatile.Read(ref _hasUnsynced))
        {
            // Syncs earlier acknowledged writes separately, because on a full disk the next batch would fail too.
            await SyncAsync();
        }

        if (result == WriteResult.Durable)
        {
            Pace?.EndBatch(_takenBytes);
        }

        CompleteAll(result);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<WriteResult> CommitToEngineAsync()
    {
        try
        {
            _leaves?.AppendMarks(_batch);
            foreach (var follower in Followers)
            {
                follower.Follow(_batch);
            }

            _batch.IsSynced = _options.Sync == SyncMode.Group || _batch.MustBeSynced || Volatile.Read(ref _isSyncDue);
            foreach (var listener in Listeners)
            {
                listener.BeginWrite(_batch);
            }

            Delays?.Begin(_batch.Bytes);
            var commit = _engine.CommitAsync(_batch);
            _leaves?.NoteRecent(_batch);
            await commit;
            Delays?.End(reachedDisk: _batch.IsSynced);
            NotifyEndWrite(isApplied: true);
            _leaves?.OnBatchEnded(durable: true);
            NoteSync(_batch.IsSynced);
            Volatile.Write(ref _syncedBytes, _syncedBytes + _batch.Bytes);
            if (_batch is { Count: > 0, MayUseReserve: false })
            {
                NoteSpace(null);
            }

            return WriteResult.Durable;
        }
        catch (StorageFullException exception)
        {
            Delays?.End(reachedDisk: false);
            NotifyEndWrite(isApplied: false);
            _leaves?.OnBatchEnded(durable: false);
            NoteSpace(exception);
            return WriteResult.Full;
        }
        catch (Exception exception)
        {
            Fail(exception);
            return WriteResult.Failed;
        }
    }

    private void NotifyEndWrite(bool isApplied)
    {
        foreach (var listener in Listeners)
        {
            listener.EndWrite(_batch, isApplied);
        }
    }

    private async Task SyncAsync()
    {
        try
        {
            await _engine.CommitAsync(_nothing);
            NoteSync(isSynced: true);
        }
        catch (Exception exception)
        {
            Fail(exception);
        }
    }

    private void NoteSync(bool isSynced)
    {
        Volatile.Write(ref _hasUnsynced, !isSynced);
        if (isSynced)
        {
            Volatile.Write(ref _isSyncDue, false);
            Volatile.Write(ref _syncs, _syncs + 1);
        }
    }

    private void CompleteAll(WriteResult result)
    {
        ref var count = ref result == WriteResult.Durable ? ref _durableWrites : ref result == WriteResult.Full ? ref _fullWrites : ref _failedWrites;
        foreach (var write in _writes)
        {
            Volatile.Write(ref count, count + (write is Nudge ? 0 : 1));
            write.Completed(result);
        }
    }

    // Logs only changes between full and not full, not every rejected batch.
    private void NoteSpace(StorageFullException? full)
    {
        if (full is not null && !_full)
        {
            LogFull(full.Message);
        }
        else if (full is null && _full)
        {
            LogSpaceAgain();
        }

        _full = full is not null;
    }

    // Any engine error other than "full" leaves the disk's contents unknown, so the writer cannot continue.
    private void Fail(Exception exception)
    {
        _failed = true;
        Close();
        LogFailed(exception);
        EngineFailed?.Invoke(exception as StorageFailedException ?? new StorageFailedException(exception.Message, exception));
    }

    /// <summary>An empty write that triggers a batch, so that a requested sync happens.</summary>
    private sealed class Nudge : IPendingWrite
    {
        public static Nudge Instance { get; } = new();

        public int Bytes => 0;

        public void AppendTo(StorageBatch batch)
        {
        }

        public void Completed(WriteResult result)
        {
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "A write could not be put into a batch; it fails, but the others are not affected")]
    private partial void LogBrokenWrite(Exception exception);

    [LoggerMessage(Level = LogLevel.Warning, Message = "No space: writes are refused until there is some. {Reason}")]
    private partial void LogFull(string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "There is space again: writes are accepted")]
    private partial void LogSpaceAgain();

    [LoggerMessage(Level = LogLevel.Critical, Message = "The storage engine has failed: no write will be acknowledged any more")]
    private partial void LogFailed(Exception exception);
}

/// <summary>The writer's cumulative counters, for metrics. They can be read at any time, but are not a consistent snapshot.</summary>
/// <param name="QueuedWrites">The number of writes in the queue.</param>
/// <param name="QueuedBytes">The number of bytes in the queue.</param>
/// <param name="DurableWrites">Writes completed as durable. Divided by Syncs, it gives the group commit size.</param>
/// <param name="Syncs">The number of commits that waited for an fsync.</param>
/// <param name="SyncedBytes">Bytes of all committed batches.</param>
/// <param name="RefusedWrites">Writes rejected because the queue was full, or too long for a large write.</param>
/// <param name="FullWrites">Writes completed as <see cref="WriteResult.Full"/>.</param>
/// <param name="FailedWrites">Writes completed as <see cref="WriteResult.Failed"/>.</param>
public readonly record struct StorageWriterCounts(
    int QueuedWrites,
    long QueuedBytes,
    long DurableWrites,
    long Syncs,
    long SyncedBytes,
    long RefusedWrites,
    long FullWrites,
    long FailedWrites);
