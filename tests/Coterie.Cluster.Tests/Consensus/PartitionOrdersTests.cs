using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Ids;

namespace Coterie.Cluster.Tests.Consensus;

/// <summary>Tests how one replica keeps a partition's two Paxos orders: one for SERIAL, and one for LOCAL_SERIAL.</summary>
public sealed class PartitionOrdersTests
{
    private static readonly PartitionOrders Separate = PartitionOrders.Initial.Separated();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_commit_leaves_the_pending_proposal_of_the_other_order(bool isLocal)
    {
        var orders = Accepted(Separate, 10, Of(0, 11, isLocal)).Commit(Of(0, 20, !isLocal));
        Assert.Equal((11, 0), (orders.Of(isLocal).Pending?.Stamp, orders.Of(isLocal).CommittedStamp));
        Assert.Equal(20, orders.Of(!isLocal).CommittedStamp);
    }

    [Fact]
    public void Both_orders_can_have_a_pending_proposal()
    {
        var orders = Accepted(Accepted(Separate, 10, Of(0, 11, isLocal: true)), 20, Of(0, 21, isLocal: false));
        Assert.Equal((21, 11), (orders.Global.Pending?.Stamp, orders.Local!.Pending?.Stamp));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_promise_at_one_level_does_not_preempt_the_other(bool isLocal)
    {
        var orders = Separate.Prepare(At(20), !isLocal).Orders;
        Assert.True(orders.Accept(At(10), Of(0, 11, isLocal)).IsGranted);
        Assert.False(orders.Accept(At(10), Of(0, 11, !isLocal)).IsGranted);
        Assert.False(Separate.Prepare(At(20), isLocal: null).Orders.Accept(At(10), Of(0, 11, isLocal)).IsGranted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pending_shared_proposal_continues_in_both_orders_but_has_rows_only_in_its_own(bool isLocal)
    {
        var pending = Shared(5, 11, isLocal);
        var orders = Accepted(PartitionOrders.Initial.Commit(Shared(0, 5, !isLocal)), 10, pending).Separated();
        Assert.All([orders.Global, orders.Local!], static order => Assert.Equal((5, 11), (order.CommittedStamp, order.Pending!.Stamp)));
        Assert.Equal(pending.Bytes, orders.Of(isLocal).Pending!.Bytes);
        Assert.Equal(pending.WithoutEntries().Bytes, orders.Of(!isLocal).Pending!.Bytes);
        Assert.False(orders.Commit(pending).HasPending);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_commit_from_below_level_11_continues_only_at_its_own_level(bool isLocal)
    {
        var orders = PartitionOrders.Initial.Commit(Of(0, 5, isLocal)).Separated();
        Assert.Equal((5, 0), (orders.Of(isLocal).CommittedStamp, orders.Of(!isLocal).CommittedStamp));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_shared_round_finishes_both_orders_and_then_joins_them(bool isLocal)
    {
        // Two replicas have decided a proposal. The third has only a later commit of the other order.
        var ahead = Separate.Commit(Of(0, 20, !isLocal));
        var pending = Accepted(ahead, 10, Of(0, 11, isLocal));
        Assert.Equal(11, SharedRound(PromiseOutcome.HasPending, pending, ahead).Pending?.Stamp);

        var finished = pending.Commit(Of(0, 11, isLocal));
        Assert.Equal(isLocal, SharedRound(PromiseOutcome.Behind, finished, ahead).Newest?.IsLocal);
        Assert.Equal(20, SharedRound(PromiseOutcome.Clear, finished, finished).Newest?.Stamp);
        Assert.False(Accepted(finished, 30, Shared(20, 31, isLocal)).AreSeparate);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_proposal_does_not_count_as_decided_because_its_copy_without_rows_was(bool isLocal)
    {
        var pending = Shared(0, 11, isLocal);
        var orders = Accepted(PartitionOrders.Initial, 10, pending).Separated();

        Assert.False(orders.Commit(orders.Of(!isLocal).Pending!).Joined.HasDecided(pending.Id, after: 0));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Joined_orders_remember_the_outcomes_of_both(bool isLocal)
    {
        var (earlier, later) = (Of(0, 11, isLocal), Of(0, 20, !isLocal));
        var joined = Accepted(Separate.Commit(earlier).Commit(later), 30, Shared(20, 31, isLocal)).Global;

        Assert.All([earlier, later], proposal => Assert.True(joined.HasDecided(proposal.Id, after: 0)));
    }

    /// <summary>Other replicas may have decided a proposal in one order, which a catch-up with the joined order would clear.</summary>
    [Fact]
    public void A_fast_ballot_does_not_join_the_orders()
    {
        var fast = At(31);
        Assert.True(PartitionOrders.Initial.Accept(fast, Shared(0, 31, isLocal: false)).IsGranted);
        Assert.False(Separate.Accept(fast, Shared(0, 31, isLocal: false)).IsGranted);
    }

    [Fact]
    public void A_pending_proposal_does_not_bring_a_commit_from_below_level_11_into_the_other_order()
    {
        var common = PartitionOrders.Initial.Commit(Of(0, 5, isLocal: false));
        var local = Accepted(common, 10, Shared(5, 11, isLocal: false)).Separated().Local!;

        Assert.Equal((common.Separated().Local!.CommittedStamp, 0), (local.CommittedStamp, local.Pending!.After));
    }

    [Fact]
    public void A_lost_local_order_is_recovered_only_from_replicas_nearby()
    {
        var near = Accepted(Separate, 11, Of(0, 12, isLocal: true));
        var far = Separate.Commit(Of(0, 30, isLocal: true)).Commit(Of(0, 20, isLocal: false));
        var orders = RecalledState.Combine(
            [new(near, IsFar: false, MayLackFastBallot: false), new(far, IsFar: true, MayLackFastBallot: false)], true);

        Assert.Equal((0, 12), (orders.Local!.CommittedStamp, orders.Local.Pending?.Stamp));
        Assert.Equal(20, orders.Global.CommittedStamp);
    }

    private static Proposal Of(long after, int stamp, bool isLocal) => TestProposals.New(after, stamp, stamp) with { IsLocal = isLocal };

    private static Proposal Shared(long after, int stamp, bool isLocal) => Of(after, stamp, isLocal) with { IsShared = true };

    private static PromiseTally SharedRound(PromiseOutcome expected, PartitionOrders first, PartitionOrders second)
    {
        var tally = new PromiseTally(3) { IsShared = true };
        tally.Add(0, new PartitionReply(true, first, default));
        Assert.Equal(expected, tally.Add(1, new PartitionReply(true, second, default)));
        return tally;
    }

    private static Ballot At(long round) => new(round, new NodeId(new Guid(1, 0, 0, new byte[8])));

    private static PartitionOrders Accepted(PartitionOrders orders, long round, Proposal proposal)
    {
        var (after, isGranted) = orders.Accept(At(round), proposal);
        Assert.True(isGranted);
        return after;
    }
}
