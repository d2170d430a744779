using Coterie.Cluster.Clocks;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Hints;

/// <summary>
/// Stores hints for replicas that missed a write: checks the limits in the ledger, then sends the hint to this node's own store. It never
/// blocks or throws; hints over the limits are dropped and counted.
/// </summary>
/// <remarks>
/// Hints must reach the store in sequence order, because replay deletes everything up to a sequence number that it has seen. So they are
/// queued under the lock that assigns the numbers, and one thread at a time sends them, outside that lock.
/// </remarks>
public sealed class HintStore : IDisposable
{
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(10);

    private readonly IMessenger _messenger;
    private readonly ILiveness _liveness;
    private readonly TimeProvider _time;
    private readonly long _started;
    private readonly NodeId _self;
    private readonly HintLedger _ledger;
    private readonly BoundedPool<PendingHint> _pool;
    private readonly TrackedLock _lock = new();
    private readonly Queue<PendingHint> _unsent = [];
    private bool _isSending;
    private long _storing;
    private long _storingBytes;

    public HintStore(IMessenger messenger, ILiveness liveness, TimeProvider time, NodeId self, HintOptions options, HintCounters counters)
    {
        _messenger = messenger;
        _liveness = liveness;
        _time = time;
        _started = time.GetTimestamp();
        _self = self;
        Options = options;
        Counters = counters;
        _ledger = new HintLedger(options);
        _pool = new BoundedPool<PendingHint>(Limits.HintsStoringMax, () => new PendingHint(this));
        liveness.Changed += OnLiveness;
    }

    public HintOptions Options { get; }

    public HintCounters Counters { get; }

    /// <summary>The time, in milliseconds, that this node had reached before it started.</summary>
    public long LastRan { get; init; }

    /// <summary>The number of hints being written to disk.</summary>
    public long Storing => Interlocked.Read(ref _storing);

    /// <summary>Raised when there may be hints to replay: a replica is back up, or a live one has missed a write.</summary>
    internal event Action? ReplayNeeded;

    /// <summary>The backlog of hints for each target replica.</summary>
    public List<HintsWaiting> Waiting()
    {
        using (_lock.Enter())
        {
            return _ledger.Waiting();
        }
    }

    /// <inheritdoc cref="HintLedger.OldestCreated"/>
    internal long OldestCreated()
    {
        using (_lock.Enter())
        {
            return _ledger.OldestCreated;
        }
    }

    /// <summary>Loads the totals of the stored hints. Must complete before clients are served.</summary>
    /// <exception cref="IOException">The store could not be read.</exception>
    public async Task LoadAsync(TimeSpan timeout)
    {
        var (_, status, body) = await _messenger.AskAsync(_self, Verb.HintRead, HintReadRequest.Summary.ToBytes(), timeout, CancellationToken.None);
        if (status != ReplyStatus.Ok)
        {
            throw new IOException($"The hints that are kept here could not be counted: {status}");
        }

        using (_lock.Enter())
        {
            _ledger.Load(HintSummary.Read(body).Targets);
        }

        LockOrder.CheckNoneHeld();
        ReplayNeeded?.Invoke();
    }

    public void Dispose() => _liveness.Changed -= OnLiveness;

    /// <summary>
    /// Queues a hint for a replica that missed the mutation. If it returns true, the sink (if any) is later notified whether the hint
    /// became durable; if false, the hint was dropped and the sink is not called. It runs no callback, so the caller may hold a lock. A
    /// call to <see cref="StoreQueued"/> must follow.
    /// </summary>
    /// <param name="mutation">Copied before this returns.</param>
    internal bool Queue(NodeId target, ReadOnlySpan<byte> mutation, IHintSink? sink)
    {
        // A clock that no other node has confirmed may be far behind. Its hints would acknowledge writes, and be too old to replay.
        var earliest = _time is ClusterClock { WasConfirmed: false, IsConfirmed: false }
            ? LastRan + (long)_time.GetElapsedTime(_started).TotalMilliseconds
            : 0;
        var now = Math.Max(earliest, _time.GetUtcNow().ToUnixTimeMilliseconds());
        var alive = _liveness.IsAlive(target);
        var hint = TryReserve(mutation.Length) ? _pool.Rent() : null;
        HintDrop? drop = HintDrop.Overloaded;
        if (hint is not null)
        {
            using (_lock.Enter())
            {
                if (!alive)
                {
                    _ledger.Down(target, now);
                }

                drop = _ledger.TryTake(target, mutation.Length + HintRecord.OverheadBytes, new MutationReader(mutation).Created.Milliseconds, now, out var sequence);
                if (drop is null)
                {
                    // The first hint wakes the replay even if its target is down. That node may have left, and then no event follows.
                    hint.Begin(target, sequence, mutation, sink, wakesReplay: alive || _ledger.CountOf(target) == 1);
                    _unsent.Enqueue(hint);
                }
            }
        }

        if (drop is not { } reason)
        {
            return true;
        }

        if (hint is not null)
        {
            Unreserve(mutation.Length);
            _pool.Return(hint);
        }

        Counters.HintDropped(reason);
        return false;
    }

    /// <summary>Sends the queued hints to the store. One thread sends at a time, so they arrive in sequence order.</summary>
    internal void StoreQueued()
    {
        using (_lock.Enter())
        {
            if (_isSending)
            {
                return;
            }

            _isSending = true;
        }

        while (NextUnsent() is { } next)
        {
            _messenger.Send(_self, Verb.HintStore, next.Request, StoreTimeout, next, 0);
        }
    }

    /// <summary>The last sequence number assigned.</summary>
    internal ulong LastSequence
    {
        get
        {
            using (_lock.Enter())
            {
                return _ledger.LastSequence;
            }
        }
    }

    internal bool IsTooOld(long formed) => _ledger.IsTooOld(formed, _time.GetConfirmedNow().ToUnixTimeMilliseconds());

    internal void RecordDeleted(NodeId target, long count, long bytes, long? oldestLeft)
    {
        using (_lock.Enter())
        {
            _ledger.Remove(target, count, bytes);
            if (oldestLeft is { } formed)
            {
                _ledger.SetOldest(target, formed);
            }
        }
    }

    /// <summary>Resets the count of a target with no stored hints, unless some are being written. Returns the number cleared.</summary>
    internal long ResetCount(NodeId target)
    {
        using (_lock.Enter())
        {
            return Storing == 0 ? _ledger.Clear(target) : 0;
        }
    }

    private PendingHint? NextUnsent()
    {
        using (_lock.Enter())
        {
            _isSending = _unsent.TryDequeue(out var next);
            return next;
        }
    }

    private void Stored(PendingHint hint, ReplyStatus status)
    {
        var (target, bytes, sink, wakesReplay) = (hint.Target, hint.MutationBytes, hint.Sink, hint.WakesReplay);
        if (status == ReplyStatus.Ok)
        {
            Counters.Stored.Increment();
        }
        else
        {
            Counters.HintDropped(status == ReplyStatus.Overloaded ? HintDrop.Overloaded : HintDrop.Failed);

            // After a timeout the hint may still have been stored, so it stays counted until a replay checks.
            if (status != ReplyStatus.Timeout)
            {
                using (_lock.Enter())
                {
                    _ledger.Remove(target, 1, bytes + HintRecord.OverheadBytes);
                }
            }
        }

        Unreserve(bytes);
        hint.Clear();
        _pool.Return(hint);
        sink?.OnHint(status == ReplyStatus.Ok);
        if (wakesReplay)
        {
            LockOrder.CheckNoneHeld();
            ReplayNeeded?.Invoke();
        }
    }

    private void OnLiveness(NodeId node, bool alive)
    {
        using (_lock.Enter())
        {
            if (alive)
            {
                _ledger.Up(node);
            }
            else
            {
                _ledger.Down(node, _time.GetUtcNow().ToUnixTimeMilliseconds());
            }
        }

        if (alive)
        {
            LockOrder.CheckNoneHeld();
            ReplayNeeded?.Invoke();
        }
    }

    private bool TryReserve(int bytes)
    {
        if (Interlocked.Increment(ref _storing) <= Limits.HintsStoringMax)
        {
            // A hint larger than the whole budget is admitted alone; the mutation size limit still bounds it.
            var all = Interlocked.Add(ref _storingBytes, bytes);
            if (all <= Limits.HintsStoringBytesMax || all == bytes)
            {
                return true;
            }

            Interlocked.Add(ref _storingBytes, -bytes);
        }

        Interlocked.Decrement(ref _storing);
        return false;
    }

    private void Unreserve(int bytes)
    {
        Interlocked.Add(ref _storingBytes, -bytes);
        Interlocked.Decrement(ref _storing);
    }

    /// <summary>One hint that is being written to disk.</summary>
    private sealed class PendingHint(HintStore owner) : IReplySink
    {
        private readonly PooledBuffer _request = new();

        public NodeId Target { get; private set; }

        public int MutationBytes { get; private set; }

        public IHintSink? Sink { get; private set; }

        public bool WakesReplay { get; private set; }

        public ReadOnlySpan<byte> Request => _request.Span;

        public void Begin(NodeId target, ulong sequence, ReadOnlySpan<byte> mutation, IHintSink? sink, bool wakesReplay)
        {
            (Target, MutationBytes, Sink, WakesReplay) = (target, mutation.Length, sink, wakesReplay);
            HintRecord.Write(_request, target, sequence, mutation);
        }

        public void Clear()
        {
            _request.Clear();
            Sink = null;
        }

        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body) => owner.Stored(this, status);
    }
}
