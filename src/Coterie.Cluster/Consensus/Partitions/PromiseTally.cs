using Coterie.Model.Consistency;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>The outcome of a Paxos prepare phase, given the replies so far.</summary>
public enum PromiseOutcome : byte
{
    /// <summary>More replies are needed.</summary>
    Pending = 0,

    /// <summary>This ballot cannot reach a majority any more.</summary>
    Refused,

    /// <summary>Some of the majority are missing the latest commit, <see cref="PromiseTally.Newest"/>, and must receive it first.</summary>
    Behind,

    /// <summary>A pending proposal, <see cref="PromiseTally.Pending"/>, may have been decided and must be completed first.</summary>
    HasPending,

    /// <summary>No proposal is pending, so a new one may follow <see cref="PromiseTally.Newest"/>.</summary>
    Clear,
}

/// <summary>Counts the replies to one Paxos prepare, once per replica, and decides the proposer's next step. Does no I/O.</summary>
/// <param name="voters">The number of participating replicas.</param>
/// <param name="majority">The number of replicas that form a majority.</param>
public sealed class PromiseTally(int voters, int majority)
{
    private readonly PartitionReply?[] _replies = new PartitionReply?[voters];
    private readonly bool[] _isMissing = new bool[voters];

    /// <summary>Creates a tally for a replica set that is not changing.</summary>
    public PromiseTally(int voters)
        : this(voters, ReplicaCounts.Majority(voters))
    {
    }

    /// <summary>The number of current replicas, which come first in slot order. The rest are the range's future replicas.</summary>
    public int Present { get; init; } = int.MaxValue;

    /// <summary>Whether the round is at LOCAL_SERIAL.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Whether the round is for the orders of both levels. Both must then be clear before a new proposal.</summary>
    public bool IsShared { get; init; }

    /// <summary>The index of the replica that was asked for full rows instead of a digest.</summary>
    public int SlotOfRows { get; init; }

    /// <summary>The latest proposal that any replica of the majority knows to be decided; null if there is none.</summary>
    public Proposal? Newest { get; private set; }

    /// <summary>The newest committed write timestamp known to any replica of the majority, in microseconds.</summary>
    public long Written => Granted.Max(static one => one.State.Written);

    /// <summary>The proposal accepted after the latest commit that may have been decided; null if there is none.</summary>
    public Proposal? Pending { get; private set; }

    /// <summary>An accepted proposal that cannot have been decided; null if there is none, or if <see cref="Pending"/> is set.</summary>
    public Proposal? Leftover { get; private set; }

    /// <summary>Whether a replica's rows may lack a write that was acknowledged at the other serial level.</summary>
    public bool HasOtherPending => !IsShared
        && _replies.Any(reply => reply is { IsGranted: true, Orders: { AreSeparate: true } orders } && orders.Of(!IsLocal).HasPending);

    /// <summary>The replicas that promised, each with its state in this round's order, and its rows.</summary>
    public IEnumerable<(int Slot, PartitionState State, ReadOnlyMemory<byte> Rows)> Granted => Enumerable.Range(0, voters)
        .Where(slot => _replies[slot] is { IsGranted: true })
        .Select(slot => (slot, _replies[slot]!.Value.Orders.Of(IsLocal), _replies[slot]!.Value.Rows));

    /// <summary>The highest ballot round or proposal sequence number in any reply.</summary>
    public long HighestRound { get; private set; }

    /// <summary>The most bytes of proposals that one reply has carried.</summary>
    public int ValueBytes => _replies.Max(static reply => reply?.Orders.ValueBytes) ?? 0;

    /// <param name="reply">Null if the replica will not reply.</param>
    public PromiseOutcome Add(int slot, in PartitionReply? reply)
    {
        if (reply is { } given)
        {
            HighestRound = Math.Max(HighestRound, given.Orders.HighestRound);
        }

        _replies[slot] ??= reply;
        _isMissing[slot] = _replies[slot] is not { IsGranted: true };
        return Decide();
    }

    private PromiseOutcome Decide()
    {
        if (voters - _isMissing.Count(static one => one) < majority)
        {
            return PromiseOutcome.Refused;
        }

        if (Granted.Count() < majority)
        {
            return PromiseOutcome.Pending;
        }

        List<(int Slot, PartitionOrders Orders)> replies = [.. Granted.Select(one => (one.Slot, _replies[one.Slot]!.Value.Orders))];
        if (!replies.Exists(static one => one.Orders.AreSeparate))
        {
            return Decide(replies.ConvertAll(static one => (one.Slot, one.Orders.Global)));
        }

        if (!IsShared)
        {
            return DecideAt(IsLocal);
        }

        // The keyspace was in several data centres. The next proposal joins the two orders, and follows the later commit.
        if (DecideAt(!IsLocal) is not PromiseOutcome.Clear and var outcome)
        {
            return outcome;
        }

        var (otherNewest, otherLeftover) = (Newest, Leftover);
        outcome = DecideAt(IsLocal);
        if (outcome == PromiseOutcome.Clear)
        {
            Newest = (otherNewest?.Stamp ?? 0) > (Newest?.Stamp ?? 0) ? otherNewest : Newest;
            Leftover ??= otherLeftover;
        }

        return outcome;

        PromiseOutcome DecideAt(bool isLocal)
        {
            var decided = Decide(replies.ConvertAll(one => (one.Slot, one.Orders.Separated().Of(isLocal))));
            Newest = Newest?.OnlyAt(isLocal);
            return decided;
        }
    }

    /// <summary>Decides the next step in one order, given the states of a majority.</summary>
    private PromiseOutcome Decide(List<(int Slot, PartitionState State)> order)
    {
        var states = order.ConvertAll(static one => one.State);
        Newest = states.Select(static state => state.Committed).MaxBy(static proposal => proposal?.Stamp ?? 0);
        var stamp = Newest?.Stamp ?? 0;
        if (states.Exists(state => state.CommittedStamp != stamp))
        {
            return PromiseOutcome.Behind;
        }

        Pending = FastBallots.Pending(states, [.. order.Where(one => one.Slot < Present).Select(static one => one.State)])?.Pending;
        Leftover = Pending is null ? states.Find(static state => state.HasPending)?.Pending : null;
        return Pending is null ? PromiseOutcome.Clear : PromiseOutcome.HasPending;
    }
}
