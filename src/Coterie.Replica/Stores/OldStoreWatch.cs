using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Wire;

namespace Coterie.Replica.Stores;

/// <summary>
/// Finds out whether this node's store is an earlier copy, by asking its witnesses. It keeps the <see cref="StoreGate"/> closed to each
/// witness until that witness has answered. See docs/decisions/0046-old-disks.md.
/// </summary>
/// <remarks>Call <see cref="CloseGate"/> before the node listens, and start the loop after the failure detector.</remarks>
public sealed class OldStoreWatch(StoreWatchParts parts) : BackgroundLoop
{
    /// <summary>The pause before a request is repeated, and the shorter one that applies while the node's start waits.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500), PauseAtStart = TimeSpan.FromMilliseconds(20);

    private readonly TrackedLock _lock = new();
    private readonly long _began = parts.Cluster.Time.GetTimestamp();
    private readonly TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The replies that are yet to be processed. There is at most one for each witness, since a witness is not asked again
    // before its reply has been taken.
    private readonly Queue<(NodeId Witness, PositionAnswer? Answer)> _replies = [];
    private Witnesses _witnesses = new(isStoreNew: false);
    private volatile OldStoreHold? _hold;

    // When the node's start stops waiting for witnesses. Null until it waits.
    private TimeSpan? _waitsUntil;

    /// <summary>Describes why the store is old and what it waits for; null unless it is known to be old.</summary>
    public string? OldStore => _hold?.Description;

    public bool IsOld => _hold is not null;

    private TimeSpan Now => parts.Cluster.Time.GetElapsedTime(_began);

    private ClusterMetadata Metadata => parts.Cluster.Metadata.Current;

    private bool IsStarting => _waitsUntil is not null && !_checked.Task.IsCompleted;

    public void CloseGate()
    {
        using (_lock.Enter())
        {
            _witnesses = new Witnesses(parts.Store.IsNew);
            _hold = parts.Store.History.FoundOldBy is { } witness ? new OldStoreHold(parts, witness) : null;
            UpdateGate();
        }
    }

    /// <summary>
    /// Has the witnesses record this start, and waits for those that answer. Never completes if the store is old. Call it only after
    /// checking that no other process runs as this member, because the new start would make that process's store seem old.
    /// </summary>
    public async Task RecordStartAsync(CancellationToken cancellationToken)
    {
        using (_lock.Enter())
        {
            _waitsUntil = Now + (2 * parts.Timeout);
        }

        Signal();

        // Await directly instead of using WaitAsync: with asynchronous continuations, combinators run on the thread pool.
        using var cancelled = cancellationToken.Register(() => _checked.TrySetCanceled(cancellationToken));
        await _checked.Task;
    }

    public override ValueTask DisposeAsync()
    {
        Unsubscribe();
        return base.DisposeAsync();
    }

    /// <summary>Notes that a peer is up, and returns whether this node has yet to finish its own check with that peer.</summary>
    internal bool NoteAskedBy(NodeId peer)
    {
        bool isChecking;
        using (_lock.Enter())
        {
            isChecking = !IsOld && _witnesses.IsChecking(peer);
        }

        if (isChecking)
        {
            Hurry(peer, mayHaveForgotten: false);
        }

        return isChecking;
    }

    /// <summary>
    /// Whether an old store may be refilled from this node. This node must have its data, and must have passed the check of the witness
    /// that found the other store old.
    /// </summary>
    internal bool IsSoundFor(NodeId witness)
    {
        using (_lock.Enter())
        {
            if (IsOld || _witnesses.IsClosedTo(witness))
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
        Follow(hasWorkedWith: static _ => false);
        while (!IsOld)
        {
            await WaitAsync(AskDue());
            Stopping.ThrowIfCancellationRequested();
            await TakeRepliesAsync();
        }

        if (parts.Store.History.FoundOldBy is null)
        {
            await parts.Store.MarkOldAsync(_hold!.Witness);
        }

        await _hold!.RunAsync(Stopping);
    }

    /// <summary>Sends the requests that are due, and ends the start's wait if nothing is left. Returns how long to sleep.</summary>
    private TimeSpan? AskDue()
    {
        List<(NodeId Witness, PositionRequest Request)> due;
        TimeSpan? next;
        var now = Now;
        using (_lock.Enter())
        {
            _witnesses.Records = _waitsUntil is not null && Metadata.FormatLevel >= StorePosition.Since;
            if (IsStarting && (_witnesses.AreAllSettled || (now >= _waitsUntil && !_witnesses.IsInFirstRound)))
            {
                _checked.TrySetResult();
            }

            due = _witnesses.TakeDue(now, parts.Store.Position, IsStarting);
            next = _witnesses.NextDue(IsStarting);
        }

        foreach (var (witness, request) in due)
        {
            parts.Cluster.Messenger.Send(witness, Verb.StorePosition, request.ToBytes(), parts.Timeout, new Sink(this, witness), 0);
        }

        return next - now;
    }

    private async Task TakeRepliesAsync()
    {
        var store = parts.Store;
        while (!IsOld && NextReply() is var (witness, answer, isFirst))
        {
            if (store.IsNew && isFirst && answer is { Remembered: var earlier } && !await TryFollowAsync(earlier))
            {
                answer = null;
            }

            using (_lock.Enter())
            {
                if (answer is { } given && store.History.IsBehind(given.Remembered, given.HasRunSince, store.Position.Progress.Count))
                {
                    _hold = new OldStoreHold(parts, witness);
                }
                else
                {
                    var pause = IsStarting && answer is not null ? PauseAtStart : Pause;
                    _witnesses.Complete(witness, answer, store.Position.Progress, Now + pause);
                }

                UpdateGate();
            }
        }
    }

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
        if (IsOld)
        {
            parts.Gate.CloseForOldStore();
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
        }
    }

    private void Unsubscribe()
    {
        parts.Cluster.Metadata.Changed -= OnMetadata;
        parts.Links.PeerGreeted -= OnGreeted;
        parts.Cluster.Liveness.Changed -= OnLiveness;
    }

    private sealed class Sink(OldStoreWatch watch, NodeId witness) : IReplySink
    {
        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body) => watch.OnReply(witness, status, body);
    }
}
