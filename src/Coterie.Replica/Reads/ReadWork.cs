using Coterie.Cluster.Transport;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Replica.Indexes;
using Coterie.Replica.Paxos;
using Coterie.Replica.Reads.Isolation;
using Coterie.Storage;

namespace Coterie.Replica.Reads;

/// <summary>A pooled read, from its request to its reply. Used by one request at a time.</summary>
internal sealed class ReadWork(ReadHandler owner, IStorageEngine engine, ReadSource source, LiveTables tables, IndexMaintainer indexes)
    : IStorageWork, IProposalWaiter
{
    private readonly ReplicaRead _read = new(source, tables, indexes, owner.Steps);
    private readonly PooledBuffer _body = new();
    private readonly PooledBuffer _digest = new();
    private ReplyTo _reply;
    private long _deadline;

    public bool IsShort { get; private set; }

    public void Begin(ReadOnlySpan<byte> body, ReplyTo reply, long deadline, bool isShort = false)
    {
        IsShort = isShort;
        _body.Write(body);
        _reply = reply;
        _deadline = deadline;
    }

    /// <summary>Undoes <see cref="Begin"/>, because the read was not queued.</summary>
    public void Cancel() => Reset();

    public bool ResumesOnTimeout => false;

    public void Resume()
    {
        if (!engine.TrySchedule(this))
        {
            Refuse(ReplyStatus.Overloaded);
        }
    }

    public void GiveUp() => Refuse(ReplyStatus.Failed);

    public void Run()
    {
        if (owner.IsExpired(_deadline))
        {
            _reply.Send(ReplyStatus.Overloaded, []);
        }
        else
        {
            TryAnswer(_body.Span, _reply, _deadline, cachedOnly: false);
        }

        Reset();
        owner.Return(this);
    }

    /// <summary>Reads and replies. Returns false, without replying, if that needs the disk but only cached data may be used.</summary>
    public bool TryAnswer(ReadOnlySpan<byte> body, ReplyTo reply, long deadline, bool cachedOnly)
    {
        _deadline = deadline;
        if (TryRead((ReadRequestHead)body[0], body[1..], cachedOnly, out var answer) is not { } status)
        {
            return false;
        }

        var hasRoom = HeapRoom.Has(answer.Length);
        reply.Send(hasRoom ? status : ReplyStatus.Overloaded, hasRoom ? answer : []);
        Clear();
        return true;
    }

    /// <summary>Runs the read. Returns null if it needs the disk but only cached data may be used.</summary>
    /// <param name="answer">The reply's body, valid until <see cref="Clear"/>.</param>
    public ReplyStatus? TryRead(ReadRequestHead head, ReadOnlySpan<byte> encoded, bool cachedOnly, out ReadOnlySpan<byte> answer)
    {
        answer = [];
        try
        {
            var command = new ReadCommandReader(encoded);
            var status = TryReadOneState(command, (head & ReadRequestHead.Brief) != 0, cachedOnly);
            if (status != ReplyStatus.Ok)
            {
                return status;
            }

            if (owner.AnswersReads(command) is not ReplyStatus.Ok and var refusal)
            {
                // The rows were removed, for a fetch or after a move, while this read was queued or running.
                return refusal;
            }

            Prepare(head);
            owner.Answered(command, _read.PassedOver);
            answer = _digest.Length > 0 ? _digest.Span : _read.Reply.Span;
            return ReplyStatus.Ok;
        }
        catch (Exception exception)
        {
            // No exception may escape into the I/O pool. Whatever the cause, fail only this request.
            return owner.Explain(new ReadCommandReader(encoded).Table, exception);
        }
    }

    public void Clear()
    {
        _digest.Clear();
        _read.Clear();
    }

    /// <summary>
    /// A read takes several lookups, and must see a batch in all of them or in none. A partition is first read through the caches. If a
    /// write of several entries overlaps that, or the read is of another kind, it uses a snapshot.
    /// </summary>
    private ReplyStatus? TryReadOneState(in ReadCommandReader command, bool isBrief, bool cachedOnly)
    {
        var horizon = owner.HorizonOf(command);
        if (command is { IsSingle: true, Snapshot: null } && owner.Writes.VersionOf(command.Token) is { } version)
        {
            if (!_read.TryRun(command, horizon, isBrief, cachedOnly))
            {
                return null;
            }

            if (owner.Writes.VersionOf(command.Token) == version)
            {
                return ReplyStatus.Ok;
            }
        }

        if (owner.Snapshots.TryAcquire(command, horizon, _deadline) is not { } snapshot)
        {
            return command.OmitsRows ? ReplyStatus.Overloaded : ReplyStatus.Failed;
        }

        try
        {
            source.Snapshot = snapshot;
            return _read.TryRun(command, snapshot.Horizon, isBrief, cachedOnly) ? ReplyStatus.Ok : null;
        }
        finally
        {
            source.Snapshot = null;
            snapshot.Release();
        }
    }

    private void Prepare(ReadRequestHead head)
    {
        if ((head & ReadRequestHead.Digest) == 0)
        {
            return;
        }

        var newest = (head & ReadRequestHead.WithNewest) == 0 ? WriteTimestamp.None : NewestTimestamp.OfResponse(_read.Response.Span);
        new ReadDigest(ReadDigest.HashOf(_read.Response.Span), newest).Encode(_digest);
    }

    private void Refuse(ReplyStatus status)
    {
        _reply.Send(status, []);
        Reset();
        owner.Return(this);
    }

    private void Reset()
    {
        _body.Clear();
        _reply = default;
    }
}
