using System.Collections.Immutable;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Tests.Metadata;
using static Coterie.Model.Tests.Ring.TestRing;

namespace Coterie.Model.Tests.Ring;

/// <summary>Nodes 1 to 7, of which the first five are voters.</summary>
public sealed class TakeOverTests
{
    private static readonly ClusterMetadata Seven = TestSchema.After(
        ClusterMetadata.Empty,
        new FormCluster(TestSchema.Bootstrap.ClusterId, "test", [.. Enumerable.Range(1, 7).Select(static node => Node(node, node * 100))]) { FormatLevel = MembershipChange.Since },
        new CreateKeyspace(TestSchema.Keyspace("shop"), false));

    [Fact]
    public void A_takeover_removes_the_lost_nodes_and_picks_new_voters()
    {
        var after = MetadataTransition.Apply(Seven, Without(1, 2, 3)).Metadata;
        Assert.Equal(Ids(1, 2, 3), after.Ring.Gone);
        Assert.Equal(Ids(1, 2, 3), after.Ring.Leaving);
        Assert.Equal(Ids(4, 5, 6, 7), Voters(after));
        Assert.Equal(after.Epoch, after.Ring.LeastPlaced);
    }

    [Fact]
    public void Epochs_after_a_takeover_never_collide_with_those_of_the_old_voters()
    {
        var taken = MetadataTransition.Apply(Seven, Without(1, 2, 3)).Metadata;
        Assert.True(TakeOver.IsBetween(Seven.Epoch, taken.Epoch));
        Assert.False(TakeOver.IsBetween(taken.Epoch, taken.Epoch.Next));
        Assert.NotEqual(taken.Epoch, MetadataTransition.Apply(Seven, Without(4, 5, 6) with { Tie = 8 }).Metadata.Epoch);
        Assert.Equal(Seven.Epoch, TakeOver.LastBefore(TakeOver.VotedAfter(Seven.Epoch)));
        Assert.Null(TakeOver.LastBefore(taken.Epoch));
    }

    [Fact]
    public void A_takeover_is_refused_while_a_majority_of_voters_remains()
    {
        Assert.Contains("3 remain, and 3 are enough", Without(1, 2, 6, 7).Problem(Seven), StringComparison.Ordinal);
        Assert.Null(Without(1, 2, 3).Problem(Seven));
        Assert.Null((Without(1) with { Forgotten = Ids(2, 3) }).Problem(Seven));
        Assert.Equal("None of the remaining members holds any data", Without(1, 2, 3, 4, 5, 6, 7).Problem(Seven));
    }

    /// <summary>With replication factor 3 and one node left, that node has the only replica until others join.</summary>
    [Fact]
    public void A_single_node_can_take_over()
    {
        var after = MetadataTransition.Apply(Three, Without(1, 2)).Metadata;
        Assert.Equal(Ids(3), Voters(after));
    }

    private static ImmutableSortedSet<NodeId> Voters(ClusterMetadata metadata) => [.. metadata.Voters.Select(voter => metadata.MemberAt(voter)!.Value)];

    private static TakeOver Without(params int[] nodes) => new(Ids(nodes), []) { Tie = 7 };

    private static ImmutableSortedSet<NodeId> Ids(params int[] nodes) => [.. nodes.Select(static node => Node(node).Id)];
}
