using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Stores;

/// <summary>
/// Finds out whether this node's store is an earlier copy, by asking its witnesses. It keeps the <see cref="StoreGate"/> closed to each
/// witness until that witness has answered, and to all while the store is held. See docs/decisions/0046-old-disks.md.
/// </summary>
/// <remarks>Call <see cref="CloseGate"/> before the node listens, and start the loop after the failure detector.</remarks>
public sealed partial class OldStoreWatch(StoreWatchParts parts) : BackgroundLoop
{
    /// <summary>The pause before a request is repeated, and the shorter one that applies while the node's start waits.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500), PauseAtStart = TimeSpan.FromMilliseconds(20);

    private readonly TrackedLock _lock = new();
    private readonly long _began = parts.Cluster.Time.GetTimestamp();
    private readonly TaskCompletionSource _firstRound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The replies that are yet to be processed. There is at most one for each witness, since a witness is not asked again
    // before its reply has been taken.
    private readonly Queue<(NodeId Witness, PositionAnswer? Answer)> _replies = [];
    private Witnesses _witnesses = new(isStoreNew: false);
    private RememberedStores _metBefore = new();
    private ClusterMetadata _stored = ClusterMetadata.Empty;
    private OldStoreHold? _verdict;
    private volatile StoreHold? _hold;
    private StoreHold? _reported;

    // When the node's start stops waiting for witnesses. Null until it waits.
    private TimeSpan? _waitsUntil;

    /// <summary>Why the store is held out of service; null if it is not.</summary>
    public StoreHold? Hold => _hold;

    /// <summary>The witnesses that remember a later state of this store, unless that has proved it old.</summary>
    public List<NodeId> Accusers
    {
        get
        {
            using (_lock.Enter())
            {
                return _verdict is null ? [.. _witnesses.Accusers] : [];
            }
        }
    }

    private TimeSpan Now => parts.Cluster.Time.GetElapsedTime(_began);

    private ClusterMetadata Metadata => parts.Cluster.Metadata.Current;

    private bool IsStarting => _waitsUntil is not null && !_checked.Task.IsCompleted;

    private bool IsPending => parts.Timeline.With(Metadata)?.Pending is not null;

    public void CloseGate()
    {
        (_metBefore, _stored) = (parts.Store.ReadPeers(), Metadata);
        using (_lock.Enter())
        {
            _witnesses = new Witnesses(parts.Store.IsNew);
            _verdict = parts.Store.History.FoundOldBy is { } witness ? new OldStoreHold(parts, witness, OnConflicts) : null;
            UpdateGate();
        }
    }

    /// <summary>
    /// Waits until the node can fetch metadata: each witness has answered or failed to, and the store is either in service or known to be
    /// old. An old store needs the metadata to find out whether it is a duplicate of a running member.
    /// </summary>
    public Task FirstRoundAsync(CancellationToken cancellationToken) => AwaitAsync(_firstRound, cancellationToken);

    /// <summary>
    /// Has the witnesses record this start, and waits for those that answer. Never completes while the store is held. Call it only after
    /// checking that no other process runs as this member, because the new start would make that process's store seem old.
    /// </summary>
    public async Task RecordStartAsync(CancellationToken cancellationToken)
    {
        using (_lock.Enter())
        {
            _waitsUntil = Now + (2 * parts.Timeout);
        }

        Signal();
        await AwaitAsync(_checked, cancellationToken);
    }

    /// <inheritdoc cref="StandIn.TryEndAsync"/>
    public Task<bool> TryEndStandInAsync(CancellationToken cancellationToken) => parts.Store.StandIn.TryEndAsync(parts, cancellationToken);

    public override ValueTask DisposeAsync()
    {
        Unsubscribe();
        return base.DisposeAsync();
    }

    /// <summary>Adds how far this node's own check has come to its answer as a witness, and notes that the asking peer is up.</summary>
    internal PositionAnswer AddOwnState(PositionAnswer answer, NodeId peer)
    {
        using (_lock.Enter())
        {
            answer = answer with
            {
                IsChecking = _witnesses.IsChecking(peer),
                IsInDoubt = _hold is not null || _witnesses.Accusers.Any() || _witnesses.AwaitsAnswerOf(peer),
                Serves = _hold is null && _checked.Task.IsCompleted,
            };
        }

        if (answer.IsChecking)
        {
            Hurry(peer, mayHaveForgotten: false);
        }

        return answer;
    }

    /// <summary>
    /// Whether an old store may be refilled from this node. This node must have its data, and must have passed the check of the witness
    /// that found the other store old.
    /// </summary>
    internal bool IsSoundFor(NodeId witness)
    {
        using (_lock.Enter())
        {
            if (_hold is not null || _witnesses.Accusers.Any() || _witnesses.IsClosedTo(witness))
            {
                return false;
            }
        }

        return parts.HasItsData();
    }

    protected override async Task RunAsync()
    {
        Unsubscribe();
        parts.Cluster.Metadata.Changed += OnMetadata;
        parts.Links.PeerGreeted += OnGreeted;
        parts.Cluster.Liveness.Changed += OnLiveness;
        parts.PeerTimelines.Changed += OnConflicts;
        Follow(hasWorkedWith: static _ => false);
        Report();
        while (_verdict is null)
        {
            await WaitAsync(AskDue());
            Stopping.ThrowIfCancellationRequested();
            await TakeRepliesAsync();
            Report();
        }

        while (parts.Store.History.FoundOldBy is null)
        {
            try
            {
                await parts.Store.MarkOldAsync(_verdict.Witness, _stored.NextStorageId);
            }
            catch (IOException)
            {
                // The disk is full. The store is held meanwhile, and an empty one would have no room either.
                await Task.Delay(Pause, parts.Cluster.Time, Stopping);
            }
        }

        await _verdict.RunAsync(Stopping);
    }

    private static async Task AwaitAsync(TaskCompletionSource source, CancellationToken cancellationToken)
    {
        // Await directly instead of using WaitAsync: with asynchronous continuations, combinators run on the thread pool.
        using var cancelled = cancellationToken.Register(() => source.TrySetCanceled(cancellationToken));
        await source.Task;
    }

    /// <summary>Logs the hold if it has changed, and tells the node of a new one.</summary>
    private void Report()
    {
        var hold = _hold;
        var before = Interlocked.Exchange(ref _reported, hold);
        if (hold is not null && hold != before)
        {
            LogHeld(parts.Logger, hold.Reason);
            if (before is null)
            {
                parts.Held();
            }
        }
    }

    /// <summary>Sends the requests that are due, and ends the start's wait if nothing is left. Returns how long to sleep.</summary>
    private TimeSpan? AskDue()
    {
        List<(NodeId Witness, PositionRequest Request)> due;
        TimeSpan? next;
        var now = Now;
        using (_lock.Enter())
        {
            _witnesses.Records = _waitsUntil is not null && _hold is null && Metadata.FormatLevel >= StorePosition.Since;
            if (IsStarting && _hold is null && (_witnesses.AreAllSettled || (now >= _waitsUntil && !_witnesses.IsInFirstRound)))
            {
                _checked.TrySetResult();
            }

            due = _witnesses.TakeDue(now, parts.Store.Position, IsStarting);
            next = _witnesses.NextDue(IsStarting);
        }

        foreach (var (witness, request) in due)
        {
            var body = (request with { IsStandIn = parts.Store.StandIn.IsAnnounced }).ToBytes();
            parts.Cluster.Messenger.Send(witness, Verb.StorePosition, body, parts.Timeout, new Sink(this, witness), 0);
        }

        return next - now;
    }

    private async Task TakeRepliesAsync()
    {
        var store = parts.Store;
        while (_verdict is null && NextReply() is var (witness, answer, isFirst))
        {
            if (isFirst && answer is { Remembered: var earlier } && MustBeEarlierStore(witness, earlier) && !await TryFollowAsync(earlier))
            {
                answer = null;
            }

            var given = answer.GetValueOrDefault();
            using (_lock.Enter())
            {
                var accuses = store.History.IsBehind(given.Remembered, given.HasRunSince, store.Position.Progress.Count);
                if (accuses && IsDecisive(witness, given))
                {
                    _verdict = new OldStoreHold(parts, witness, OnConflicts);
                }
                else
                {
                    var isUrgent = accuses ? given.IsChecking : IsStarting && answer is not null && _hold is null;
                    _witnesses.Complete(witness, answer, accuses, store.Position.Progress, Now + (isUrgent ? PauseAtStart : Pause));
                }

                UpdateGate();
            }
        }
    }

    /// <summary>
    /// Whether a witness's memory is of a store that this one has replaced, whatever the clocks said. That holds for a new store, and for
    /// one that has restarted before it could meet the witness.
    /// </summary>
    private bool MustBeEarlierStore(NodeId witness, StorePosition remembered) => parts.Store.IsNew
        || (parts.IsResuming() && _metBefore.Of(witness) == default && remembered.Created > parts.Store.History.Created);

    /// <summary>
    /// Whether an accusation proves this store old. It must go only one way, and come from a store that is not in doubt. Entries of the
    /// metadata log that the witness lacks count as an accusation in return, and a pending rollback may excuse any.
    /// </summary>
    private bool IsDecisive(NodeId witness, PositionAnswer answer) => !answer.IsInDoubt
        && parts.EpochOf(witness) >= _stored.Epoch
        && !IsPending;

    private (NodeId Witness, PositionAnswer? Answer, bool IsFirst)? NextReply()
    {
        using (_lock.Enter())
        {
            return _replies.TryDequeue(out var reply) ? (reply.Witness, reply.Answer, !_witnesses.HasAnswered(reply.Witness)) : null;
        }
    }

    private async Task<bool> TryFollowAsync(StorePosition earlier)
    {
        try
        {
            await parts.Store.FollowAsync(earlier);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private void OnReply(NodeId witness, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        // Treat a refusal as an empty answer below the format level of store positions. The witness may then run a version without this
        // message, and no witness remembers anything yet.
        var mayBeUnknown = status is ReplyStatus.Failed or ReplyStatus.Overloaded && Metadata.FormatLevel < StorePosition.Since;
        var answer = mayBeUnknown ? default(PositionAnswer) : PositionAnswer.In(status, body);
        using (_lock.Enter())
        {
            _replies.Enqueue((witness, answer));
        }

        Signal();
    }

    private void OnMetadata(ClusterMetadata before, ClusterMetadata after)
    {
        if (!ReferenceEquals(before.Nodes, after.Nodes) || before.FormatLevel != after.FormatLevel)
        {
            Follow(before.Nodes.ContainsKey);
            Signal();
        }
    }

    private void OnConflicts()
    {
        using (_lock.Enter())
        {
            UpdateGate();
        }

        Report();
        Signal();
    }

    private void OnGreeted(NodeId peer) => Hurry(peer, mayHaveForgotten: true);

    private void OnLiveness(NodeId peer, bool isAlive)
    {
        if (isAlive)
        {
            Hurry(peer, mayHaveForgotten: false);
        }
    }

    private void Hurry(NodeId peer, bool mayHaveForgotten)
    {
        using (_lock.Enter())
        {
            _witnesses.Hurry(peer, mayHaveForgotten);
        }

        Signal();
    }

    private void Follow(Func<NodeId, bool> hasWorkedWith)
    {
        using (_lock.Enter())
        {
            _witnesses.Follow(parts.Watched(), hasWorkedWith);
            UpdateGate();
        }
    }

    private void UpdateGate()
    {
        // A node on a snapshot counts as starting until its rollback is recorded, even if it has begun to serve without its peers.
        var hasStarted = _checked.Task.IsCompleted && !IsPending;
        Testimony? testimony = hasStarted || _witnesses.IsInFirstRound ? null : _witnesses.Testimony;
        var conflict = ConflictRule.HoldOf(Metadata, parts.PeerTimelines.Conflicts, testimony);
        _hold = conflict is { Kind: StoreHoldKind.Abandoned } ? conflict : _verdict?.Hold ?? conflict;
        _witnesses.IsDisputed = _hold is not null;
        if (_hold is not null)
        {
            parts.Gate.Hold(mayPull: _verdict is not null);
            if (_verdict is not null)
            {
                _firstRound.TrySetResult();
            }
        }
        else if (_witnesses.IsInFirstRound)
        {
            parts.Gate.Close();
        }
        else
        {
            var unasked = _witnesses.Closed;
            parts.UncheckedWrites.SetWitnesses(haveAllAnswered: unasked.Count == 0);
            parts.Gate.OpenExceptTo(unasked);
            _firstRound.TrySetResult();
        }
    }

    private void Unsubscribe()
    {
        parts.Cluster.Metadata.Changed -= OnMetadata;
        parts.Links.PeerGreeted -= OnGreeted;
        parts.Cluster.Liveness.Changed -= OnLiveness;
        parts.PeerTimelines.Changed -= OnConflicts;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "This node serves nobody: {Reason}. See docs/guide/troubleshooting.md#old-disk")]
    private static partial void LogHeld(ILogger log, string reason);

    private sealed class Sink(OldStoreWatch watch, NodeId witness) : IReplySink
    {
        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body) => watch.OnReply(witness, status, body);
    }
}
