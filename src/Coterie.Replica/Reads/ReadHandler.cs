using Coterie.Cluster.Transport;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Completeness;
using Coterie.Replica.Deletes;
using Coterie.Replica.Outliers;
using Coterie.Replica.Paxos;
using Coterie.Replica.Reads.Isolation;
using Coterie.Storage;
using Coterie.Storage.Cache;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Reads;

/// <summary>
/// Answers reads with rows or a digest (hot path). A read of one partition is first tried from the caches on the receiving thread. A long
/// read, or one that needs the disk, goes to the engine's bounded I/O pool, and is refused if that is full.
/// </summary>
public sealed class ReadHandler : IRequestHandler
{
    /// <summary>The most slices that a read may have to be tried on the receiving thread.</summary>
    private const int InlineSlicesMax = 8;

    private readonly IStorageEngine _engine;
    private readonly LiveTables _tables;
    private readonly HorizonIndex _horizons;
    private readonly RangeStates _ranges;
    private readonly PendingProposals _pendingProposals;
    private readonly PartitionOutliers _outliers;
    private readonly TimeProvider _time;
    private readonly ReplicaCounters _counters;
    private readonly ILogger _logger;
    private readonly BoundedPool<ReadWork> _pool;

    public ReadHandler(
        ReplicaContext replica, ReadGuards guards, IStorageEngine engine, RowCache rows, TombstoneCache notes, ILogger<ReadHandler> logger)
    {
        (_tables, _horizons, _outliers, _counters, _time) = replica;
        (_ranges, _pendingProposals) = (guards.Ranges, guards.PendingProposals);
        _engine = engine;
        _logger = logger;
        Snapshots = new ReadSnapshots(engine, notes, _time);
        _pool = new BoundedPool<ReadWork>(
            Limits.ReplicaPooledMax, () => new ReadWork(this, engine, new ReadSource(engine, rows, notes), _tables, guards.Indexes));

        // After a burst, thousands of pooled reads may each keep the buffers of a reply.
        HeapRoom.ReleaseWhenShort(this, _pool.Clear);
    }

    public StepSizes Steps { get; init; } = StepSizes.Default;

    /// <summary>The storage writer must notify this of every batch.</summary>
    public MultiEntryWrites Writes { get; } = new();

    /// <summary>The handler of <see cref="Verb.ReadRelease"/>. Close it before the engine.</summary>
    public ReadSnapshots Snapshots { get; }

    public void Handle(in Request request)
    {
        if (IsExpired(request.Deadline))
        {
            request.Reply.Send(ReplyStatus.Overloaded, []);
            return;
        }

        if (request.Verb == Verb.ReadMany)
        {
            HandleMany(request);
            return;
        }

        var refusal = Examine(request.Body, request.From, out var tryInline);
        if (refusal != ReplyStatus.Ok)
        {
            request.Reply.Send(refusal, []);
            return;
        }

        var work = _pool.Rent();
        if (!_pendingProposals.IsEmpty && IsHeld(request, work))
        {
            return;
        }

        if (tryInline && work.TryAnswer(request.Body, request.Reply, request.Deadline, cachedOnly: true))
        {
            _pool.Return(work);
            return;
        }

        work.Begin(request.Body, request.Reply, request.Deadline, isShort: tryInline);
        if (_engine.TrySchedule(work))
        {
            _counters.ReadsScheduled.Increment();
        }
        else
        {
            work.Cancel();
            _pool.Return(work);
            _counters.Overloaded.Increment();
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
    }

    /// <summary>
    /// Runs a read within another request, whose caller has checked that this replica may serve it. Returns null if it needs the disk but
    /// only cached data may be used.
    /// </summary>
    /// <param name="command">An encoded single-partition read command.</param>
    internal ReplyStatus? TryRead(ReadRequestHead head, ReadOnlySpan<byte> command, bool cachedOnly, out byte[] answer)
    {
        var work = _pool.Rent();
        var status = work.TryRead(head, command, cachedOnly, out var bytes);
        var hasRoom = HeapRoom.HasForPart(bytes.Length);
        answer = hasRoom ? bytes.ToArray() : [];
        work.Clear();
        _pool.Return(work);
        return hasRoom ? status : ReplyStatus.Overloaded;
    }

    /// <summary>Returns the horizon for a read. Call it before reading, so that the rows read include every deletion created before the horizon.</summary>
    internal CreationTime HorizonOf(in ReadCommandReader command) => command.IsSingle
        ? _horizons.HorizonOf(command.Table, command.Token)
        : _horizons.HorizonOf(command.Table, command.Token, command.EndToken);

    /// <summary>Whether this node may serve the read: all its ranges must be complete here.</summary>
    internal ReplyStatus AnswersReads(in ReadCommandReader command) => RangeStates.AnswerTo(
        command.IsSingle ? _ranges.Of(command.Table, command.Token) : _ranges.Of(command.Table, command.Token, command.EndToken));

    internal void Return(ReadWork work) => _pool.Return(work);

    internal bool IsExpired(long deadline)
    {
        if (_time.GetTimestamp() <= deadline)
        {
            return false;
        }

        _counters.Expired.Increment();
        return true;
    }

    internal void Answered(in ReadCommandReader command, int passedOver)
    {
        _counters.Reads.Increment();
        _outliers.Read(command.Table, command.IsSingle ? command.PartitionKey : [], passedOver);
    }

    /// <summary>Counts and logs a failed read, with the location that the store reports, and returns the reply status.</summary>
    internal ReplyStatus Explain(StorageId table, Exception exception)
    {
        switch (exception)
        {
            case StorageCorruptException or MalformedDataException:
                _counters.Corrupt.Increment();
                ReplicaLog.Corrupt(_logger, table, exception);
                break;
            case TombstonesOverwhelmException:
                _counters.TombstonesRefused.Increment();
                ReplicaLog.Tombstones(_logger, table, exception.Message);
                break;
            case OutOfMemoryException:
                _counters.Overloaded.Increment();
                return ReplyStatus.Overloaded;
            default:
                ReplicaLog.ReadFailed(_logger, table, exception);
                break;
        }

        return ReplyStatus.Failed;
    }

    /// <summary>Whether the flags can be combined. A brief reply omits dead rows, so it cannot give the newest timestamp.</summary>
    private static bool IsKnown(ReadRequestHead head) =>
        (head & (ReadRequestHead.Digest | ReadRequestHead.ByMeaning)) != ReadRequestHead.Digest
        && head is <= ReadRequestHead.Brief or (ReadRequestHead.Brief | ReadRequestHead.Digest | ReadRequestHead.ByMeaning);

    private void HandleMany(in Request request)
    {
        var (work, replies) = (_pool.Rent(), new PooledBuffer());
        ReplyStatus status;
        try
        {
            status = ReadMany(request, work, replies);
        }
        catch (MalformedDataException exception)
        {
            status = Malformed(request.From, exception);
        }

        _pool.Return(work);
        request.Reply.Send(status, status == ReplyStatus.Ok ? replies.Span : []);
        replies.Release();
    }

    /// <summary>Answers those of <see cref="ManyReads"/> that need not wait, until the message is full.</summary>
    private ReplyStatus ReadMany(in Request request, ReadWork work, PooledBuffer replies)
    {
        var reads = new ByteReader(request.Body);
        for (var (count, room) = (0, ManyReads.ReplyBytesMax); count < ManyReads.CountMax && reads.Remaining > 0; count++)
        {
            var body = reads.ReadBlock(reads.Remaining, "read");
            if (Examine(body, request.From, out var tryInline) is not ReplyStatus.Ok and var refusal)
            {
                return refusal;
            }

            scoped ReadOnlySpan<byte> answer = [];
            if (tryInline && room > 0 && (_pendingProposals.IsEmpty || !HasPendingProposal(new ReadCommandReader(body[1..]))))
            {
                // The answer stays empty if the read fails or needs the disk.
                work.TryRead((ReadRequestHead)body[0], body[1..], cachedOnly: true, out answer);
            }

            room -= answer.Length;
            replies.WriteBlock(room >= 0 ? answer : []);
            work.Clear();
        }

        reads.ExpectEnd("the most reads that a message may have");
        return ReplyStatus.Ok;
    }

    private bool HasPendingProposal(in ReadCommandReader command) => _pendingProposals.Contains(command.Table, command.Token);

    /// <summary>Parks the read if it covers a pending Paxos proposal. Returns true if it did.</summary>
    private bool IsHeld(in Request request, ReadWork work)
    {
        work.Begin(request.Body, request.Reply, request.Deadline);
        if (_pendingProposals.TryHold(new ReadCommandReader(request.Body[1..]), work))
        {
            return true;
        }

        work.Cancel();
        return false;
    }

    private ReplyStatus Examine(ReadOnlySpan<byte> body, NodeId from, out bool tryInline)
    {
        tryInline = false;
        try
        {
            if (body.IsEmpty || !IsKnown((ReadRequestHead)body[0]))
            {
                throw new MalformedDataException("neither data nor a digest is asked for");
            }

            var command = new ReadCommandReader(body[1..]);
            if (!_tables.Contains(command.Table))
            {
                _counters.Stale.Increment();
                return ReplyStatus.Stale;
            }

            var refusal = AnswersReads(command);
            if (refusal != ReplyStatus.Ok)
            {
                (refusal == ReplyStatus.Moved ? _counters.Stale : _counters.ReadsIncomplete).Increment();
                return refusal;
            }

            if (command.IsSingle)
            {
                _outliers.Requests.Observe(command.Table, command.Token, command.PartitionKey);
            }

            tryInline = command.IsSingle && command.SliceCount <= InlineSlicesMax;
            return ReplyStatus.Ok;
        }
        catch (MalformedDataException exception)
        {
            return Malformed(from, exception);
        }
    }

    private ReplyStatus Malformed(NodeId from, MalformedDataException exception)
    {
        _counters.Malformed.Increment();
        ReplicaLog.Malformed(_logger, "read", from, exception.Message);
        return ReplyStatus.Failed;
    }
}
