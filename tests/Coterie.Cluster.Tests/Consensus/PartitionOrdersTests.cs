using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Ids;

namespace Coterie.Cluster.Tests.Consensus;

/// <summary>The orders of SERIAL and LOCAL_SERIAL on one replica.</summary>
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
    public void Rounds_of_the_two_levels_preempt_each_other(bool isLocal)
    {
        Assert.False(Separate.Prepare(At(20)).Orders.Accept(At(10), Of(0, 11, isLocal)).IsGranted);
        var other = Accepted(Separate, 21, Of(0, 22, !isLocal));
        Assert.False(other.Accept(At(10), Of(0, 11, isLocal)).IsGranted);
        Assert.False(other.Accept(At(31), Of(0, 32, isLocal)).IsGranted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Separated_orders_keep_the_last_commit_and_the_level_of_a_pending_proposal(bool isLocal)
    {
        var orders = Accepted(PartitionOrders.Initial.Commit(Of(0, 5, !isLocal)), 10, Of(5, 11, isLocal)).Separated();
        Assert.Equal((5, 11), (orders.Of(isLocal).CommittedStamp, orders.Of(isLocal).Pending?.Stamp));
        Assert.Equal((5, false), (orders.Of(!isLocal).CommittedStamp, orders.Of(!isLocal).HasPending));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Orders_join_at_the_later_commit_once_nothing_is_pending(bool isLocal)
    {
        var pending = Accepted(Separate, 10, Of(0, 11, !isLocal)).Commit(Of(0, 20, isLocal));
        Assert.Same(pending, pending.Joined());

        var joined = pending.Commit(Of(0, 11, !isLocal)).Joined();
        Assert.Equal((false, 20, At(10)), (joined.AreSeparate, joined.Global.CommittedStamp, joined.Promised));
    }

    [Fact]
    public void A_lost_local_order_is_recovered_only_from_replicas_nearby()
    {
        var near = Accepted(Separate, 11, Of(0, 12, isLocal: true));
        var far = Separate.Commit(Of(0, 30, isLocal: true)).Commit(Of(0, 20, isLocal: false)).Prepare(At(40)).Orders;
        var orders = RecalledState.Combine([new(near, IsFar: false, IsJoining: false), new(far, IsFar: true, IsJoining: false)], true);

        Assert.Equal((0, 12), (orders.Local!.CommittedStamp, orders.Local.Pending?.Stamp));
        Assert.Equal((20, At(40)), (orders.Global.CommittedStamp, orders.Local.Next.Promised));
    }

    private static Proposal Of(long after, int stamp, bool isLocal) => TestProposals.New(after, stamp, stamp) with { IsLocal = isLocal };

    private static Ballot At(long round) => new(round, new NodeId(new Guid(1, 0, 0, new byte[8])));

    private static PartitionOrders Accepted(PartitionOrders orders, long round, Proposal proposal)
    {
        var (after, isGranted) = orders.Accept(At(round), proposal);
        Assert.True(isGranted);
        return after;
    }
}
