using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Tests.Metadata;
using static Coterie.Model.Tests.Ring.TestRing;

namespace Coterie.Model.Tests.Ring;

/// <summary>Node 4 leaves a cluster of four at format level 11.</summary>
public sealed class DepartureTransitionTests
{
    private static readonly ClusterMetadata Leaving =
        TestSchema.After(Joined(4, 150) with { FormatLevel = FinishLeaving.Level }, new RemoveNode(Id(4), IsGone: false));

    private static readonly ClusterMetadata Departing =
        Step(Step(TestSchema.After(Leaving, Begin(Leaving, (1, 100), (2, 200), (3, 300))), RingMove.Join), RingMove.Finish);

    [Fact]
    public void A_node_without_ranges_stays_a_member_until_it_finishes_leaving()
    {
        Assert.Equal([Id(4)], Stored(Departing).Ring.Departing);
        Assert.Equal(["1 2 3"], Keepers(Departing).Distinct());

        var finish = MetadataCodec.DecodeChange(MetadataCodec.Encode(new FinishLeaving(Id(4))));
        AssertRemoved(TestSchema.After(Departing, finish));
    }

    /// <summary>Otherwise a departing node that is down would count against the majority for all other changes.</summary>
    [Fact]
    public void A_departing_node_is_no_voter()
    {
        Assert.Contains(Node(4).PeerAddress, Leaving.Voters);
        Assert.DoesNotContain(Node(4).PeerAddress, Departing.Voters);
    }

    [Fact]
    public void A_node_with_ranges_cannot_finish_leaving() =>
        Assert.False(MetadataTransition.Apply(Leaving, new FinishLeaving(Id(4))).Changed);

    [Fact]
    public void A_node_that_is_kept_cannot_finish_leaving() =>
        Assert.False(MetadataTransition.Apply(TestSchema.After(Departing, new KeepNode(Id(4))), new FinishLeaving(Id(4))).Changed);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_departing_node_is_removed_while_other_ranges_move(bool isGone)
    {
        var joined = TestSchema.After(Departing, new AddNode(Node(5)));
        var moving = TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (5, 250)));
        var removed = TestSchema.After(moving, isGone ? new RemoveNode(Id(4), IsGone: true) : new FinishLeaving(Id(4)));

        AssertRemoved(removed);
        Assert.Equal(Keepers(moving), Keepers(removed));
    }

    private static ClusterMetadata Stored(ClusterMetadata metadata) => MetadataCodec.DecodeMetadata(MetadataCodec.Encode(metadata));

    private static void AssertRemoved(ClusterMetadata metadata)
    {
        Assert.DoesNotContain(Id(4), metadata.Nodes.Keys);
        Assert.DoesNotContain(Node(4).PeerAddress, metadata.Voters);
        Assert.Empty(metadata.Ring.Departing.Union(metadata.Ring.Leaving).Union(metadata.Ring.Gone));
    }
}
