using System.Threading.Tasks.Sources;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Quorums;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Writes;

/// <summary>One running write, which receives the replicas' replies. Awaitable and pooled, so a write allocates no task.</summary>
/// <remarks>
/// Late replies arrive after completion, so the operation is reference-counted: one for each message sent, one for each awaited hint, one
/// for the caller, and one while sending. The caller's mutation buffer is valid only until completion; it is copied then if a replica may
/// still need a hint. Invariant: while a reply is outstanding, the mutation is readable under the lock, unless there was no room for the
/// copy.
/// </remarks>
internal sealed class WriteOperation : IReplySink, IHintSink, IValueTaskSource<WriteOutcome>
{
    // The largest copy buffer that a pooled operation retains. It is small because the pool is large.
    private const int KeptBytesMax = 1024;

    private readonly WriteCoordinator _owner;
    private readonly WriteCore _core = new();
    private readonly TrackedLock _lock = new();
    private readonly Completion<WriteOutcome> _completion = new();
    private bool[] _alive = [];
    private ReplicaSet _replicas = ReplicaSet.Empty;
    private WriteReportBuilder? _report;
    private readonly PooledBuffer _copy = new();
    private ReadOnlyMemory<byte> _mutation;
    private int _outstanding;
    private int _references;
    private long _waitsSince;
    private WriteTimestamp? _newerStamp;
    private bool _isFloorAhead;
    private bool _leavesNoHints;

    public WriteOperation(WriteCoordinator owner) => _owner = owner;

    /// <param name="placed">The epoch of the metadata from which the replicas were chosen.</param>
    public ValueTask<WriteOutcome> Start(ReplicaSet replicas, Epoch placed, in WriteRequest request)
    {
        _replicas = replicas;
        var alive = SnapshotLiveness(replicas);
        var own = request.NeedsOwn ? _owner.Own.IndexIn(replicas) : _owner.Own.SlotIn(replicas);
        var awaitsTwo = TwoCopies.AreAwaited(replicas, request.Requirement, _owner.Liveness);
        if (!_core.Begin(replicas, request.Requirement, alive, own, request.NeedsOwn && own >= 0, awaitsTwo))
        {
            var refusal = _owner.HasMovedSince(placed) ? _core.Outcome with { Result = RequestResult.Moved } : _core.Outcome;
            var outcome = new WriteOutcome(refusal, request.WantReport ? WriteReportBuilder.NotAsked(replicas, _core.Outcome.Required) : null);
            _owner.Answered(outcome.Outcome.Result);
            Release();
            return new ValueTask<WriteOutcome>(outcome);
        }

        _report = request.WantReport ? new WriteReportBuilder(replicas, alive, NewestTimestamp.OfMutation(request.Mutation.Span), _owner.Time) : null;
        _outstanding = Count(alive);
        _references = 2 + _outstanding;
        _mutation = request.Mutation;
        _newerStamp = null;
        _isFloorAhead = false;
        _leavesNoHints = request.LeavesNoHints;
        var verb = request.IsStampedByClock ? Verb.MutateStamped : Verb.Mutate;
        var answer = new ValueTask<WriteOutcome>(this, _completion.Version);
        var ordered = CurrentReplicasFirst.IsNeeded(replicas, request) ? new CurrentReplicasFirst(_owner, replicas, placed, this) : null;
        var isRelayed = FarCopies.AreRelayed(replicas, request);
        for (var slot = 0; slot < alive.Length; slot++)
        {
            if (!alive[slot])
            {
                OnDead(slot, request.Mutation.Span);
            }
            else if (IsVoter(slot, request.Proposal.Span))
            {
                var proposal = request.Proposal.Span;
                _owner.Messenger.Send(replicas.Nodes[slot], Verb.PartitionCommit, proposal, request.Timeout, this, slot, placed);
            }
            else if (ordered is null && (!isRelayed || replicas.LocalIndexes.Contains(slot)))
            {
                _owner.Messenger.Send(replicas.Nodes[slot], verb, request.Mutation.Span, request.Timeout, this, slot, placed);
            }
        }

        if (isRelayed)
        {
            FarCopies.Send(_owner, replicas, _alive, request, placed, this);
        }

        ordered?.Send(verb, request.Mutation.Span, request.Timeout, _alive);
        EndSending();
        ReleaseReference();
        return answer;
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        bool decided;
        WriteOutcome outcome = default;
        using (_lock.Enter())
        {
            if (status != ReplyStatus.Ok)
            {
                _owner.Missed();
                LeaveHint(slot, status);
                _isFloorAhead |= status == ReplyStatus.Stale && StaleWrite.IsFloorAhead(body);
            }
            else
            {
                _owner.Own.Answered(_replicas.Nodes[slot]);
                _newerStamp = StampedWrites.Greater(_newerStamp, StampedWrites.ReadNewer(body));
            }

            _outstanding--;
            _report?.Answered(slot, status);
            decided = _core.OnReply(slot, status);
            if (decided)
            {
                outcome = Decided();
            }
            else if (_waitsSince == 0 && _core.WaitsBriefly)
            {
                _waitsSince = _owner.Own.Await(this);
            }
        }

        if (status != ReplyStatus.Ok)
        {
            _owner.Hints.StoreQueued();
        }

        Answer(decided, outcome);
        ReleaseReference();
    }

    /// <summary>
    /// Ends the brief wait that began at the given time. Returns true if the local replica is late, and false otherwise or if that write
    /// has already completed; the operation may have been reused since.
    /// </summary>
    public bool StopWaiting(long since)
    {
        WriteOutcome outcome;
        bool isOwnLate;
        using (_lock.Enter())
        {
            isOwnLate = _core.WaitsForOwn;
            if (_waitsSince != since || !_core.StopWaiting())
            {
                return false;
            }

            outcome = Decided();
        }

        Answer(decided: true, outcome);
        return isOwnLate;
    }

    /// <summary>Handles the result of storing a hint for a write at ANY.</summary>
    public void OnHint(bool durable)
    {
        bool decided;
        WriteOutcome outcome = default;
        using (_lock.Enter())
        {
            decided = _core.OnHint(durable);
            if (decided)
            {
                outcome = Decided();
            }
        }

        Answer(decided, outcome);
        ReleaseReference();
    }

    public WriteOutcome GetResult(short token)
    {
        var result = _completion.GetResult(token);
        ReleaseReference();
        return result;
    }

    public ValueTaskSourceStatus GetStatus(short token) => _completion.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _completion.OnCompleted(continuation, state, token, flags);

    /// <summary>
    /// Whether the write is a Paxos commit, and the replica takes part in that order. The commit of another data centre's proposal would
    /// replace the pending proposal of the replica's own data centre, which may be decided. A shared proposal also counts as a
    /// LOCAL_SERIAL one of the data centre that decided it. So pending replicas in a new data centre get it as a plain write.
    /// </summary>
    private bool IsVoter(int slot, ReadOnlySpan<byte> proposal) =>
        !proposal.IsEmpty
        && (!Proposal.IsLocalOf(proposal) || _replicas.LocalIndexes.Contains(slot))
        && (!Proposal.IsSharedOf(proposal) || slot < _replicas.Present || _replicas.Datacenters[slot] == _replicas.Datacenters[0]);

    private void EndSending()
    {
        bool decided;
        WriteOutcome outcome = default;
        using (_lock.Enter())
        {
            decided = _core.EndSending();
            if (decided)
            {
                outcome = Decided();
            }
        }

        Answer(decided, outcome);
    }

    private void OnDead(int slot, ReadOnlySpan<byte> mutation)
    {
        _owner.Missed();
        if (_leavesNoHints)
        {
            return;
        }

        using (_lock.Enter())
        {
            LeaveHint(slot, mutation);
        }

        _owner.Hints.StoreQueued();
    }

    /// <summary>Queues a hint after any failed reply, unless the table was dropped. Called under the lock.</summary>
    private void LeaveHint(int slot, ReplyStatus status)
    {
        if (status == ReplyStatus.Stale || _leavesNoHints)
        {
            return;
        }

        if (_mutation.IsEmpty)
        {
            _owner.CountDroppedHint();
        }
        else
        {
            LeaveHint(slot, _mutation.Span);
        }
    }

    private void LeaveHint(int slot, ReadOnlySpan<byte> mutation)
    {
        // A hint for a future replica is no acknowledgement, since that replica drops the write if the move is cancelled.
        var sink = _core.WantsHints && slot < _replicas.Present ? this : null;

        // Another thread may store the hint at once, but its callback waits for the lock.
        if (_owner.Hints.Queue(_replicas.Nodes[slot], mutation, sink) && sink is not null)
        {
            _core.HintSent();
            Interlocked.Increment(ref _references);
        }
    }

    /// <summary>Builds the outcome, and copies the mutation if needed before the caller reuses its buffer. Called under the lock.</summary>
    private WriteOutcome Decided()
    {
        _waitsSince = 0;
        if (_outstanding > 0 && _owner.TryReserveBytes(_mutation.Length))
        {
            _copy.Write(_mutation.Span);
            _mutation = _copy.Memory;
        }
        else
        {
            _mutation = default;
        }

        var outcome = _core.Outcome with { IsFloorAhead = _isFloorAhead };
        return new WriteOutcome(outcome, _report?.Build(outcome.Required)) { NewerStamp = outcome.IsSuccess ? _newerStamp : null };
    }

    private void Answer(bool decided, in WriteOutcome outcome)
    {
        if (decided)
        {
            _owner.Answered(outcome.Outcome.Result);
            _completion.SetResult(outcome);
        }
    }

    private static int Count(ReadOnlySpan<bool> alive)
    {
        var count = 0;
        foreach (var one in alive)
        {
            count += one ? 1 : 0;
        }

        return count;
    }

    private ReadOnlySpan<bool> SnapshotLiveness(ReplicaSet replicas)
    {
        if (_alive.Length < replicas.Count)
        {
            _alive = new bool[Math.Max(replicas.Count, 8)];
        }

        for (var slot = 0; slot < replicas.Count; slot++)
        {
            _alive[slot] = _owner.Liveness.IsAlive(replicas.Nodes[slot]);
        }

        return _alive.AsSpan(0, replicas.Count);
    }

    private void ReleaseReference()
    {
        var left = Interlocked.Decrement(ref _references);
        Check.That(left >= 0);
        if (left == 0)
        {
            _completion.Reset();
            Release();
        }
    }

    private void Release()
    {
        _report = null;
        _replicas = ReplicaSet.Empty;
        _mutation = default;
        if (_copy.Length > 0)
        {
            _owner.ReleaseBytes(_copy.Length);
            if (_copy.Length > KeptBytesMax)
            {
                _copy.Release();
            }

            _copy.Clear();
        }

        _owner.Return(this);
    }
}
