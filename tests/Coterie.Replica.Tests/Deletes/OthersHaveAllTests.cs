using Coterie.Model.Ids;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>A node may discard its store only if the other replicas have all of its data.</summary>
public sealed class OthersHaveAllTests
{
    private static readonly NodeId[] Nodes = [.. Enumerable.Range(1, 3).Select(i => new NodeId(new Guid(i, 0, 0, new byte[8])))];

    private readonly GroupState _fresh = GroupState.Fresh([.. Nodes]);

    [Fact]
    public void Peers_have_all_data_if_none_of_them_lost_writes()
    {
        Assert.True(_fresh.OthersHaveAll(Nodes[0]));
        Assert.True(_fresh.WithLoss(Nodes[0], 1_000).OthersHaveAll(Nodes[0]));
    }

    [Fact]
    public void A_group_of_one_has_no_others() => Assert.False(GroupState.Fresh([Nodes[0]]).OthersHaveAll(Nodes[0]));

    [Fact]
    public void A_peer_that_lost_writes_is_complete_after_exchanging_with_all_replicas()
    {
        var before = Exchanged(Exchanged(Exchanged(_fresh, 0, 1), 1, 2), 0, 2);
        var lost = before with { Deletes = before.Deletes.Lost(1, 1_000) };
        Assert.False(lost.OthersHaveAll(Nodes[0]));
        Assert.False(Exchanged(lost, 0, 2).OthersHaveAll(Nodes[0]));
        Assert.False(Exchanged(lost, 0, 1).OthersHaveAll(Nodes[0]));
        Assert.False(Exchanged(lost, 1, 2).OthersHaveAll(Nodes[0]));
        Assert.True(Exchanged(Exchanged(lost, 0, 1), 1, 2).OthersHaveAll(Nodes[0]));
    }

    private static GroupState Exchanged(GroupState state, int left, int right) =>
        state with { Deletes = state.Deletes.Exchanged(left, right, new CreationTime(5), state.Deletes.Cuts.Incarnations()) };
}
