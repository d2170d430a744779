using Coterie.Cluster.Ring;
using Coterie.Cluster.Staleness;
using Coterie.Model.Deletes;
using Coterie.Model.Messages;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Replica.Deletes;

/// <summary>Records each anti-entropy exchange's start and end, on both replicas. Also records what peers report: horizons, and the time up to which each pair
/// of replicas has the same deletions (the pair's cut). A change is durable before its caller continues.</summary>
public sealed class ExchangeLedger
{
    private readonly NodeId _self;
    private readonly HorizonIndex _index;
    private readonly HorizonStore _store;
    private readonly TimeProvider _time;
    private readonly TimeSpan _writesWaitedFor;
    private readonly long _started;

    internal ExchangeLedger(
        NodeId self, HorizonIndex index, HorizonStore store, Receipts receipts, TimeProvider time, TimeSpan writesWaitedFor)
    {
        _self = self;
        _index = index;
        _store = store;
        _time = time;
        _writesWaitedFor = writesWaitedFor;
        _started = time.GetTimestamp();
        Receipts = receipts;
    }

    /// <summary>True once every write that this node acknowledged before its restart has completed or timed out at its coordinator. Only exchanges begun after
    /// that count as recovering lost writes. Ranges new to this node are exempt, since it acknowledged no writes in them.</summary>
    public bool WriteTimeoutElapsed => UntilWritesHaveEnded <= TimeSpan.Zero;

    /// <summary>Whether this node's store is a <see cref="Stores.StandIn"/>. Its exchanges then raise no cut.</summary>
    public Func<bool> IsStandIn { get; set; } = static () => false;

    /// <summary>Gets a receipt for each exchange that counts.</summary>
    public Receipts Receipts { get; }

    /// <summary>The time until <see cref="WriteTimeoutElapsed"/>; negative afterwards.</summary>
    public TimeSpan UntilWritesHaveEnded => _writesWaitedFor - _time.GetElapsedTime(_started);

    /// <summary>Returns the creation time of the table's oldest pending Paxos proposal (<see cref="Paxos.PendingProposals"/>), or null.</summary>
    public Func<StorageId, CreationTime?> OldestPendingProposal { get; set; } = static _ => null;

    /// <summary>Begins an exchange, timed by the initiator's clock: raises the floor, and merges the peer's <see cref="PairCuts"/> and horizon. Completes once
    /// these changes and all earlier writes are durable. Returns this node's group state, to be sent to the peer.</summary>
    /// <exception cref="IOException">The state could not be made durable, so no data may be compared.</exception>
    /// <exception cref="MalformedDataException">This node does not have the table or group, or the peer's cuts belong to another group.</exception>
    /// <exception cref="ExchangeRefusedException">A time is ahead of this node's, or the epoch precedes a reset of floors.</exception>
    public async Task<GroupState> BeginAsync(
        StorageId table, ReplicaGroup group, NodeId peer, CreationTime begun, PairCuts? theirCuts, CreationTime theirHorizon,
        Epoch epoch = default, bool isEarly = false, CopyDoubts peerDoubts = CopyDoubts.None, bool isDriver = false)
    {
        var (entry, deletes) = _index.Member(table, group);
        var floor = (isEarly ? deletes.Rules.Early : deletes.Rules).FloorOf(begun);
        if (Refusal(epoch, floor, theirCuts, theirHorizon) is { } refusal)
        {
            throw new ExchangeRefusedException(refusal);
        }

        var isHeld = false;
        if (OldestPendingProposal(table) is { } oldest && oldest.CompareTo(floor) < 0)
        {
            (floor, isHeld) = (oldest, true);
        }

        Task durable;
        GroupState state;
        using (_index.Gate.Enter())
        {
            state = entry.State.WithFloorAtLeast(floor);
            if (theirCuts is not null)
            {
                state = Learn(state, theirCuts, theirHorizon);
            }

            // A new or refilled replica has the horizon without its floor. In tables that sweep early, the horizon itself refuses writes.
            if (!deletes.Rules.SweepsBeforeGrace)
            {
                state = state.WithFloorAtLeast(deletes.Rules.FloorAbove(state.Deletes.Horizon, begun));
            }

            durable = _index.Publish(entry, state);
            deletes.RaiseFloor(state.Floor);
            isHeld |= peerDoubts.HasFlag(CopyDoubts.Damaged) && NeedsOthersFirst(group, state, peer);
            var counts = WriteTimeoutElapsed || group.Joining.Contains(_self);
            var noted = entry.Begun.GetValueOrDefault((peer, isDriver)) is { } first && first.At == begun ? first.Noted : Receipts.Now;
            entry.Begun[(peer, isDriver)] = new BegunExchange(begun, state.Deletes.Cuts, counts, isHeld, peerDoubts) { Noted = noted };
            if (state.Deletes.IsIncomplete)
            {
                Receipts.Forget(table, group);
            }

            if (entry.Begun.TryGetValue((peer, !isDriver), out var other) && !other.Cuts.HasIncarnationsOf(state.Deletes.Cuts))
            {
                entry.Begun.Remove((peer, !isDriver));
            }
        }

        await durable;
        return state;
    }

    /// <summary>Whether the latest exchange with the peer may repair data but must not be recorded as finished. True if this node lost writes and began the
    /// exchange before <see cref="WriteTimeoutElapsed"/>, if a pending Paxos proposal kept the floor from rising, or if a move needs
    /// other replicas before a damaged one.</summary>
    public bool IsTooSoon(StorageId table, ReplicaGroup group, NodeId peer, bool isDriver = false)
    {
        var (entry, _) = _index.Member(table, group);
        using (_index.Gate.Enter())
        {
            return entry.Begun.TryGetValue((peer, isDriver), out var exchange) && MustNotEnd(entry.State, exchange);
        }
    }

    /// <summary>Whether the exchange of that time is the one that is running with the peer.</summary>
    public bool HasBegun(StorageId table, ReplicaGroup group, NodeId peer, CreationTime begun, bool isDriver)
    {
        var (entry, _) = _index.Member(table, group);
        using (_index.Gate.Enter())
        {
            return entry.Begun.GetValueOrDefault((peer, isDriver))?.At == begun;
        }
    }

    /// <summary>Ends the exchange begun at the given time, once its data is durable on both nodes, and raises the pair's cut (<see cref="PairCuts"/>). Returns
    /// false if the exchange does not count: this node has since begun another with the peer, a group member has since lost writes, or <see cref="IsTooSoon"/>
    /// holds, so that the cut would wrongly claim that this node has all of the peer's data.</summary>
    /// <remarks>If writes are acknowledged before they are synced, <see cref="BarrierAsync"/> must complete on both nodes after the last row is sent and before
    /// either node calls this method, because a cut takes effect as soon as one node records it.</remarks>
    /// <exception cref="IOException">The new cut could not be made durable.</exception>
    public async Task<bool> EndAsync(
        StorageId table, ReplicaGroup group, NodeId peer, CreationTime begun, bool isEarly = false, bool isDriver = false,
        long? peerMark = null)
    {
        var (entry, deletes) = _index.Member(table, group);
        Task durable;
        using (_index.Gate.Enter())
        {
            if (!entry.Begun.TryGetValue((peer, isDriver), out var exchange) || exchange.At != begun)
            {
                return false;
            }

            entry.Begun.Remove((peer, isDriver));

            var state = entry.State;
            var incarnations = exchange.Cuts.Incarnations();
            if (MustNotEnd(state, exchange) || !exchange.Cuts.HasIncarnationsOf(state.Deletes.Cuts))
            {
                return false;
            }

            var rules = isEarly ? deletes.Rules.Early : deletes.Rules;
            entry.ComparedBefore[peer] = rules.FloorOf(begun);
            if (peerMark is { } mark && !state.Deletes.IsIncomplete)
            {
                Receipts.Add(table, group, peer, exchange.Noted, mark);
            }

            if (!IsStandIn() && !exchange.PeerDoubts.HasFlag(CopyDoubts.StandIn))
            {
                var raised = state.Deletes.Exchanged(state.IndexOf(_self), state.IndexOf(peer), rules.CutOf(begun), incarnations);
                state = state with { Deletes = raised };
            }

            durable = _index.Publish(entry, state.WithExchanged(group, _self, peer, exchange.PeerDoubts));
        }

        await durable;
        return true;
    }

    /// <summary>Adopts another replica's horizon for the token. The write is not awaited, since using a horizon before it is durable is harmless.</summary>
    public void Learn(StorageId table, Token token, CreationTime horizon, Epoch epoch)
    {
        if (_index.Of(table, token) is not { IsMember: true, IsOpen: true } entry || Refusal(epoch, default, null, horizon) is not null)
        {
            return;
        }

        using (_index.Gate.Enter())
        {
            var state = entry.State;
            var learned = state.Deletes.Reached(horizon);
            if (!ReferenceEquals(learned, state.Deletes))
            {
                _ = HorizonStore.ObserveAsync(_index.Publish(entry, state with { Deletes = learned }));
            }
        }
    }

    /// <summary>Completes when every write that this node has acknowledged so far is durable, in any sync mode.</summary>
    public Task BarrierAsync() => _store.BarrierAsync();

    /// <summary>Accepts, on the operator's order, the loss of the data that only this peer had: replica groups stop waiting for an exchange with the peer.
    /// Returns the table of each group that was waiting.</summary>
    /// <exception cref="IOException">The change could not be made durable.</exception>
    public async Task<IReadOnlyList<StorageId>> AcceptLossAsync(NodeId gone)
    {
        var durable = new List<Task>();
        var waited = new List<StorageId>();
        using (_index.Gate.Enter())
        {
            foreach (var entry in _index.Entries())
            {
                if (entry is { IsMember: true, IsOpen: true } && entry.State.Missing(entry.Group, _self).Contains(gone))
                {
                    durable.Add(_index.Publish(entry, entry.State.WithExchanged(entry.Group, _self, gone)));
                    waited.Add(entry.Table);
                }
            }
        }

        await Tasks.AllAsync(durable);
        return waited;
    }

    private static bool MustNotEnd(GroupState state, BegunExchange exchange) => exchange.IsHeld || (state.Deletes.IsIncomplete && !exchange.Counts);

    /// <summary>
    /// Whether an exchange with a damaged peer must not count for a move yet. A move compares with only a majority, and the rows that the
    /// peer cannot read may be on any other replica.
    /// </summary>
    private bool NeedsOthersFirst(ReplicaGroup group, GroupState state, NodeId damaged) =>
        group.Receiving.Contains(_self) && group.Missing(_self, state.Exchanged, hasLost: true).Any(node => node != damaged);

    /// <summary>Why another node's floor, cuts and horizon must not be adopted; null if they may be.</summary>
    private string? Refusal(Epoch epoch, CreationTime floor, PairCuts? cuts, CreationTime horizon)
    {
        var latest = new CreationTime(Math.Max(horizon.Milliseconds, cuts?.ToArray().Max() ?? 0));
        return _index.WasResetSince(epoch) ? "it began before the floors were reset"
            : DeletionRules.IsAhead(floor, _index.Now) ? "its floor is ahead of this node's time. Check the clocks of both nodes"
            : DeletionRules.IsAhead(latest, _index.Now) ? "its cuts are in the future. Correct all clocks, then run: coterie reset-floors"
            : null;
    }

    private GroupState Learn(GroupState state, PairCuts theirCuts, CreationTime theirHorizon)
    {
        if (theirCuts.Members != state.Nodes.Length)
        {
            throw new MalformedDataException($"cuts of {theirCuts.Members} replicas; the group has {state.Nodes.Length}");
        }

        // The peer knows a later incarnation of this node than this node does, so it saw an earlier store that has been lost.
        var self = state.IndexOf(_self);
        var known = theirCuts.Incarnations()[self];
        var deletes = state.Deletes;
        if (known > deletes.Cuts.Incarnations()[self])
        {
            deletes = deletes.Lost(self, known + 1);
            return state with { Deletes = deletes.Learn(theirCuts, theirHorizon), Exchanged = [] };
        }

        return state with { Deletes = deletes.Learn(theirCuts, theirHorizon) };
    }
}
