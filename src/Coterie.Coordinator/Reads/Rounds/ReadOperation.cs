using System.Threading.Tasks.Sources;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Reads.Rounds;

/// <summary>One running read round: sends the requests that the core chooses and receives the replies. Awaitable and pooled.</summary>
/// <remarks>
/// A slot is a replica's index in the set. A reply's tag is twice the slot, plus one for a data request. Late replies arrive after
/// completion, so the operation is reference-counted: one for each message sent, one for the caller, and one while sending.
/// </remarks>
internal sealed class ReadOperation : IReplySink, IValueTaskSource<ReadRoundResult>
{
    private readonly ReadRoundSender _owner;
    private readonly ReadCore _core = new();
    private readonly TrackedLock _lock = new();
    private readonly PooledBuffer _dataRequest = new();
    private readonly PooledBuffer _digestRequest = new();
    private readonly Completion<ReadRoundResult> _completion = new();
    private bool[] _alive = [];
    private int[] _ranked = [];
    private long[] _askedAt = [];
    private byte[]?[] _rows = [];
    private ReplicaSet _replicas = ReplicaSet.Empty;
    private ReadContext _context;
    private ReadCommand? _command;
    private ReadMode _mode;
    private Verb _verb;
    private long _started;
    private long _slowAt;
    private int _references;
    private bool _answered;

    public ReadOperation(ReadRoundSender owner) => _owner = owner;

    /// <param name="known">For a row comparison: the previous round's replicas, to be preferred, with any rows they sent.</param>
    public ValueTask<ReadRoundResult> Start(
        ReadCommand command, ReplicaSet replicas, in ReadContext context, ReadMode mode, IReadOnlyList<Participant>? known,
        IReadOnlyList<ReadCommand>? many)
    {
        _verb = many is null ? Verb.Read : Verb.ReadMany;
        _replicas = replicas;
        _context = context;
        _command = command;
        _mode = mode;
        _started = _owner.Time.GetTimestamp();
        Fit(replicas.Count);
        var ranked = SnapshotLiveness(known);
        var requirement = mode == ReadMode.RowsOfAll ? new ReplicaRequirement(RequirementScope.Anywhere, Math.Max(1, ranked.Length)) : context.Requirement;
        if (!_core.Begin(replicas, requirement, _alive.AsSpan(0, replicas.Count), ranked, mode))
        {
            var result = new ReadRoundResult(ReadVerdict.Failed, _core.Outcome, null, null);
            Release();
            return new ValueTask<ReadRoundResult>(result);
        }

        if (many is null)
        {
            Encode(command);
        }
        else
        {
            ManyReads.WriteRequest(many, isBrief: !context.WithDeletions, _dataRequest, scratch: _digestRequest);
        }

        _references = 2;
        var answer = new ValueTask<ReadRoundResult>(this, _completion.Version);
        using (_lock.Enter())
        {
            AddKnownResponses(known);
            _core.Start(oneMore: context.Table.Options.SpeculativeRetry.Kind == SpeculativeRetryKind.Always);
            var slowAfter = _owner.Speculation.SlowAfter(context.Table, context.Timeout);
            _slowAt = slowAfter is { } after ? _started + _owner.Time.UnitsOf(after) : 0;
        }

        Advance();
        ReleaseReference();
        return answer;
    }

    public void OnReply(int tag, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        var slot = tag >> 1;
        var now = _owner.Time.GetTimestamp();
        var elapsed = _owner.Time.GetElapsedTime(Volatile.Read(ref _askedAt[slot]), now);
        _owner.Latencies.Of(_replicas.Nodes[slot]).Answered(elapsed, now, failed: status != ReplyStatus.Ok);

        // A replica checks its own heap, but the replies of all replicas are kept in this one.
        var hasRoom = status != ReplyStatus.Ok || HeapRoom.HasForPart(body.Length);
        using (_lock.Enter())
        {
            Take(slot, isData: (tag & 1) != 0, hasRoom ? status : ReplyStatus.Overloaded, body, elapsed);
        }

        Advance();
        ReleaseReference();
    }

    /// <summary>Starts a speculative retry if this read is slow. The ticker may call it at any time, even on an idle operation.</summary>
    public void OnTick(long now)
    {
        var slowAt = Volatile.Read(ref _slowAt);
        if (slowAt == 0 || now < slowAt)
        {
            return;
        }

        using (_lock.Enter())
        {
            // Check again under the lock: the operation may have ended and been reused. While it is pending, the caller's reference keeps
            // it alive.
            if (_slowAt == 0 || now < _slowAt || _answered)
            {
                return;
            }

            _slowAt = 0;
            if (!_core.OnSlow())
            {
                return;
            }

            Interlocked.Increment(ref _references);
        }

        _owner.Counters.SpeculativeReads.Increment();
        Advance();
        ReleaseReference();
    }

    public ReadRoundResult GetResult(short token)
    {
        var result = _completion.GetResult(token);
        ReleaseReference();
        return result;
    }

    public ValueTaskSourceStatus GetStatus(short token) => _completion.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _completion.OnCompleted(continuation, state, token, flags);

    private void Fit(int replicas)
    {
        if (_alive.Length < replicas)
        {
            var size = Math.Max(replicas, 8);
            _alive = new bool[size];
            _ranked = new int[size];
            _askedAt = new long[size];
            _rows = new byte[]?[size];
        }
    }

    /// <summary>Records which replicas are alive, and returns their slots: the previous round's replicas first, then the others, best first.</summary>
    private ReadOnlySpan<int> SnapshotLiveness(IReadOnlyList<Participant>? known)
    {
        _context.Report?.Begin(_replicas);
        var alive = _alive.AsSpan(0, _replicas.Count);
        for (var slot = 0; slot < alive.Length; slot++)
        {
            alive[slot] = _owner.Liveness.IsAlive(_replicas.Nodes[slot]);
        }

        var count = 0;
        foreach (var participant in known ?? [])
        {
            _ranked[count++] = participant.Slot;
            alive[participant.Slot] = false;
        }

        count += _owner.Latencies.Rank(_replicas, alive, _ranked.AsSpan(count));
        foreach (var participant in known ?? [])
        {
            alive[participant.Slot] = true;
        }

        return _ranked.AsSpan(0, count);
    }

    /// <summary>Encodes the data and digest requests. Replies may omit deleted data, unless they will be merged or used in a replica report.</summary>
    private void Encode(ReadCommand command)
    {
        var withNewest = _context.Report is not null ? ReadRequestHead.WithNewest : 0;
        var brief = _mode is ReadMode.Digests or ReadMode.DigestsOfAll && _context is { Report: null, WithDeletions: false } ? ReadRequestHead.Brief : 0;
        _dataRequest.WriteByte((byte)(ReadRequestHead.Data | brief));
        command.Encode(_dataRequest, isBrief: brief != 0, _context.Snapshot);
        _digestRequest.WriteByte((byte)(ReadRequestHead.Digest | withNewest | brief | ReadRequestHead.ByMeaning));
        _digestRequest.Write(_dataRequest.Span[1..]);
    }

    private void AddKnownResponses(IReadOnlyList<Participant>? known)
    {
        foreach (var participant in known ?? [])
        {
            if (participant.Rows is not null)
            {
                _rows[participant.Slot] = participant.Rows;
                _core.AddKnownResponse(participant.Slot);
            }
        }
    }

    private void Take(int slot, bool isData, ReplyStatus status, ReadOnlySpan<byte> body, TimeSpan elapsed)
    {
        if (status != ReplyStatus.Ok)
        {
            _core.OnLost(slot, isData, status);
            return;
        }

        try
        {
            var hash = !isData ? ReadDigest.Decode(body).Hash : _core.ComparesAnswers ? ReadDigest.HashOf(ReadReply.ResponseOf(body)) : default;
            _context.Report?.Answered(_replicas.Nodes[slot], elapsed, isData, body.ToArray());
            if (isData && !_answered)
            {
                _rows[slot] = body.ToArray();
            }

            _core.OnAnswer(slot, isData, hash);
        }
        catch (MalformedDataException)
        {
            _owner.Counters.MalformedReplies.Increment();
            _core.OnLost(slot, isData, ReplyStatus.Failed);
        }
    }

    /// <summary>Sends the requests that the core has queued, and completes the caller's task once there is a verdict.</summary>
    private void Advance()
    {
        while (true)
        {
            bool hasAsk;
            ReplicaQuery ask;
            var decided = false;
            ReadRoundResult result = default;
            using (_lock.Enter())
            {
                hasAsk = _core.TryTake(out ask);
                if (hasAsk)
                {
                    Interlocked.Increment(ref _references);
                }
                else if (!_answered && _core.Verdict != ReadVerdict.Pending)
                {
                    decided = _answered = true;
                    _slowAt = 0;
                    result = MakeResult();
                }
            }

            if (hasAsk)
            {
                Send(ask);
                continue;
            }

            if (decided)
            {
                Answer(result);
            }

            return;
        }
    }

    private void Send(ReplicaQuery ask)
    {
        var node = _replicas.Nodes[ask.Slot];
        var now = _owner.Time.GetTimestamp();
        var timeout = _owner.Time.GetElapsedTime(now, _context.Deadline);
        Volatile.Write(ref _askedAt[ask.Slot], now);
        _owner.Latencies.Of(node).Asked();
        _context.Report?.Asked(node, ask.ForData);
        var tag = (ask.Slot << 1) | (ask.ForData ? 1 : 0);
        if (timeout <= TimeSpan.Zero)
        {
            OnReply(tag, ReplyStatus.Timeout, []);
        }
        else
        {
            _owner.Messenger.Send(node, _verb, ask.ForData ? _dataRequest.Span : _digestRequest.Span, timeout, this, tag, _context.Placed);
        }
    }

    private void Answer(in ReadRoundResult result)
    {
        if (result.Verdict != ReadVerdict.Failed && (_verb == Verb.ReadMany || _mode is ReadMode.Digests or ReadMode.DigestsOfAll))
        {
            _owner.Speculation.Of(_context.Table.StorageId).Record(_owner.Time.GetElapsedTime(_started));
        }

        _completion.SetResult(result);
    }

    private ReadRoundResult MakeResult()
    {
        var verdict = _core.Verdict;
        return _mode is ReadMode.Rows or ReadMode.RowsOfAll || verdict == ReadVerdict.DigestMismatch
            ? new ReadRoundResult(verdict, _core.Outcome, null, Participants())
            : new ReadRoundResult(verdict, _core.Outcome, verdict == ReadVerdict.Complete ? _rows[_core.DataSlot] : null, null);
    }

    private List<Participant> Participants()
    {
        var participants = new List<Participant>();
        for (var slot = 0; slot < _replicas.Count; slot++)
        {
            if (_core.HasAnswered(slot))
            {
                participants.Add(new Participant(slot, _verb == Verb.ReadMany ? _rows[slot] : MergeableRowsOf(slot)));
            }
        }

        return participants;
    }

    /// <summary>The replica's full rows. Null if it sent a digest or omitted deleted data, in which case it is queried again.</summary>
    private byte[]? MergeableRowsOf(int slot) => _rows[slot] is { } rows && !ReadReply.IsBrief(rows) ? rows : null;

    private void ReleaseReference()
    {
        var left = Interlocked.Decrement(ref _references);
        Check.That(left >= 0);
        if (left > 0)
        {
            return;
        }

        // With ASYNC read repair the client was answered after R replies, and a later reply may have differed.
        if (_mode == ReadMode.DigestsOfAll && _core.Verdict == ReadVerdict.Complete && _core.AnyDifference && _command is { } command)
        {
            _owner.RepairInBackground(command, _replicas, _context);
        }

        _completion.Reset();
        Release();
    }

    private void Release()
    {
        _dataRequest.Clear();
        _digestRequest.Clear();
        Array.Clear(_rows);
        _replicas = ReplicaSet.Empty;
        _context = default;
        _command = null;
        _answered = false;
        _owner.Return(this);
    }
}
