using Coterie.Cluster.Ring;
using Coterie.Model;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Time;

namespace Coterie.Replica.Deletes;

/// <summary>
/// What this node's exchanges with its peers prove: each begins and ends here, on both sides, and what a peer knows is learnt. A change is durable before its caller
/// goes on.
/// </summary>
public sealed class ExchangeLedger
{
    private readonly NodeId _self;
    private readonly HorizonIndex _index;
    private readonly HorizonStore _store;
    private readonly TimeProvider _time;
    private readonly TimeSpan _writesWaitedFor;
    private readonly long _started;

    internal ExchangeLedger(NodeId self, HorizonIndex index, HorizonStore store, TimeProvider time, TimeSpan writesWaitedFor)
    {
        _self = self;
        _index = index;
        _store = store;
        _time = time;
        _writesWaitedFor = writesWaitedFor;
        _started = time.GetTimestamp();
    }

    /// <summary>
    /// Every write that this node acknowledged before it started has been answered, or has timed out, at its coordinator. Only an exchange that begins after that
    /// can make the node complete; but for what is new to it, where it has acknowledged nothing.
    /// </summary>
    public bool WriteTimeoutElapsed => _time.GetElapsedTime(_started) >= _writesWaitedFor;

    /// <summary>When the oldest decree was formed that this replica has accepted for the table without knowing its end (<see cref="Replica.Paxos.Doubts"/>); null: there is none.</summary>
    public Func<StorageId, FormationTime?> OldestDoubt { get; set; } = static _ => null;

    /// <summary>
    /// An exchange with the peer begins, at a time by the driver's clock: sets the floor, learns what the peer knows. When the task ends all of it is
    /// durable, and so is everything that this node held before. Returns what this node knows, for the peer to learn.
    /// </summary>
    /// <exception cref="IOException">It could not be made durable; nothing may be compared.</exception>
    /// <exception cref="MalformedDataException">Not a table or a group of this node, or cuts of another group.</exception>
    public async Task<GroupState> BeginAsync(StorageId table, ReplicaGroup group, NodeId peer, FormationTime begun, PairCuts? theirCuts, FormationTime theirHorizon)
    {
        var (entry, deletes) = _index.Member(table, group);
        var floor = deletes.Rules.FloorOf(begun);
        var isHeld = false;
        if (OldestDoubt(table) is { } oldest && oldest.CompareTo(floor) < 0)
        {
            (floor, isHeld) = (oldest, true);
        }

        Task durable;
        GroupState state;
        using (_index.Gate.Enter())
        {
            state = entry.State;
            state = state with { Floor = floor.CompareTo(state.Floor) > 0 ? floor : state.Floor };
            if (theirCuts is not null)
            {
                state = Learn(state, theirCuts, theirHorizon);
            }

            durable = _index.Publish(entry, state);
            deletes.RaiseFloor();
            entry.Begun[peer] = new BegunExchange(begun, state.Deletes.Cuts, WriteTimeoutElapsed || group.Joining.Contains(_self), isHeld);
        }

        await durable;
        return state;
    }

    /// <summary>
    /// The exchange that began last with the peer brings back what it can, and must not end: this node has lost writes and began it before <see cref="WriteTimeoutElapsed"/>, or what is in doubt here is older
    /// than the floor should be (<see cref="OldestDoubt"/>).
    /// </summary>
    public bool IsTooSoon(StorageId table, ReplicaGroup group, NodeId peer)
    {
        var (entry, _) = _index.Member(table, group);
        using (_index.Gate.Enter())
        {
            return entry.Begun.TryGetValue(peer, out var exchange) && MustNotEnd(entry.State, exchange);
        }
    }

    /// <summary>
    /// The exchange with the peer that began at this time has ended, with all that it sent durable on both: the pair's cut rises. False: the
    /// exchange counts for nothing. Either this node has begun another since, or one of the group has lost writes since, or this node has lost writes and the
    /// exchange began before <see cref="WriteTimeoutElapsed"/>: a cut of this incarnation would say that this node has all that the peer had.
    /// </summary>
    /// <remarks>
    /// Where a write is acknowledged before it is synced, <see cref="BarrierAsync"/> must have ended on both nodes, after the last row was sent and
    /// before this is called on either: a cut that one of them knows counts.
    /// </remarks>
    /// <exception cref="IOException">It could not be made durable.</exception>
    public async Task<bool> EndAsync(StorageId table, ReplicaGroup group, NodeId peer, FormationTime begun)
    {
        var (entry, deletes) = _index.Member(table, group);
        Task durable;
        using (_index.Gate.Enter())
        {
            if (!entry.Begun.TryGetValue(peer, out var exchange) || exchange.At != begun)
            {
                return false;
            }

            entry.Begun.Remove(peer);

            var state = entry.State;
            var incarnations = exchange.Cuts.Incarnations();
            if (MustNotEnd(state, exchange))
            {
                return false;
            }

            if (!state.Deletes.Cuts.Incarnations().AsSpan().SequenceEqual(incarnations.AsSpan()))
            {
                return false;
            }

            var raised = state.Deletes.Exchanged(state.IndexOf(_self), state.IndexOf(peer), deletes.Rules.CutOf(begun), incarnations);
            state = state with { Deletes = raised };
            durable = _index.Publish(entry, state.WithExchanged(group, _self, peer));
        }

        await durable;
        return true;
    }

    /// <summary>Another replica of this token has this horizon. To know of it early does no harm, so nobody waits until it is durable.</summary>
    public void Learn(StorageId table, Token token, FormationTime horizon)
    {
        if (_index.Of(table, token) is not { IsMember: true } entry)
        {
            return;
        }

        using (_index.Gate.Enter())
        {
            var state = entry.State;
            var learned = state.Deletes.Learn(PairCuts.None(state.Nodes.Length), horizon);
            if (!ReferenceEquals(learned, state.Deletes))
            {
                _ = HorizonStore.ObserveAsync(_index.Publish(entry, state with { Deletes = learned }));
            }
        }
    }

    /// <summary>When it ends, everything that this node has acknowledged before is durable, whatever the sync mode.</summary>
    public Task BarrierAsync() => _store.BarrierAsync();

    /// <summary>The operator gives up what only this peer had: nobody waits for an exchange with it any more. Returns the table of each group that had waited.</summary>
    /// <exception cref="IOException">It could not be made durable.</exception>
    public async Task<IReadOnlyList<StorageId>> AcceptLossAsync(NodeId gone)
    {
        var durable = new List<Task>();
        var waited = new List<StorageId>();
        using (_index.Gate.Enter())
        {
            foreach (var entry in _index.Entries())
            {
                if (entry.IsMember && entry.State.Missing(entry.Group, _self).Contains(gone))
                {
                    durable.Add(_index.Publish(entry, entry.State.WithExchanged(entry.Group, _self, gone)));
                    waited.Add(entry.Table);
                }
            }
        }

        await Task.WhenAll(durable);
        return waited;
    }

    private static bool MustNotEnd(GroupState state, BegunExchange exchange) => exchange.IsHeld || (state.Deletes.IsIncomplete && !exchange.Counts);

    private GroupState Learn(GroupState state, PairCuts theirCuts, FormationTime theirHorizon)
    {
        if (theirCuts.Members != state.Nodes.Length)
        {
            throw new MalformedDataException($"cuts of {theirCuts.Members} replicas; the group has {state.Nodes.Length}");
        }

        // The peer knows a later incarnation of this node than the node itself does: it has met an earlier store of this node, which is lost.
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
