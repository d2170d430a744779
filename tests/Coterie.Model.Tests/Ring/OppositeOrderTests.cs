using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Tests.Metadata;
using static Coterie.Model.Tests.Ring.TestRing;

namespace Coterie.Model.Tests.Ring;

/// <summary>Two operators give conflicting membership commands. Each gets a clear answer, and the cluster is never stuck.</summary>
public sealed class OppositeOrderTests
{
    /// <summary>A ring in which node 4 has joined the first three and holds its ranges.</summary>
    private static readonly ClusterMetadata Four = Joined(4, 150);

    private static readonly ClusterMetadata Leaving = TestSchema.After(Four, Leave(4));

    [Fact]
    public void A_decommission_can_be_cancelled()
    {
        var kept = TestSchema.After(Leaving, Keep(4));
        Assert.Empty(kept.Ring.Leaving);
        Assert.Equal(Keepers(Four), Keepers(kept));
        Assert.Equal(Four.Voters, kept.Voters);

        var again = MetadataTransition.Apply(kept, Keep(4));
        Assert.Equal((false, ChangeRefusal.None), (again.Changed, again.Refusal));
        Assert.True(MetadataTransition.Apply(kept, Leave(4)).Changed);
    }

    [Theory]
    [InlineData(RingStep.Filling)]
    [InlineData(RingStep.Joint)]
    public void Cancelling_a_decommission_cancels_its_range_moves(RingStep step)
    {
        var moving = TestSchema.After(Leaving, Begin(Leaving, (1, 100), (2, 200), (3, 300)));
        moving = step == RingStep.Joint ? Step(moving, RingMove.Join) : moving;
        Assert.NotEqual(Keepers(Four), Keepers(moving));

        var kept = TestSchema.After(moving, Keep(4));
        Assert.Null(kept.Ring.Change);
        Assert.Equal(Keepers(Four), Keepers(kept));
        Assert.False(MetadataTransition.Apply(kept, new StepRingChange(moving.Ring.Epoch, RingMove.Finish)).Changed);
        Assert.False(MetadataTransition.Apply(kept, Begin(Leaving, (1, 100), (2, 200), (3, 300))).Changed);
    }

    /// <summary>The node's ranges have moved, except for those of leader-based keyspaces.</summary>
    [Fact]
    public void A_node_that_has_given_its_ranges_away_is_given_a_share_again()
    {
        var global = TestSchema.After(
            Four,
            new CreateKeyspace(TestSchema.Keyspace("bank") with { Consistency = KeyspaceConsistency.Global }, false),
            new CreateTable(TestSchema.Table("bank", "accounts"), false),
            Leave(1));
        var moved = Step(Step(TestSchema.After(global, Begin(global, (2, 200), (3, 300), (4, 150))), RingMove.Join), RingMove.Finish);
        Assert.True(moved.Nodes[Id(1)].Tokens.IsEmpty);

        var kept = TestSchema.After(moved, Keep(1));
        Assert.Equal(Keepers(moved, "bank"), Keepers(kept, "bank"));
        var back = Step(Step(TestSchema.After(kept, Begin(kept, (1, 100), (2, 200), (3, 300), (4, 150))), RingMove.Join), RingMove.Finish);
        Assert.Equal(Keepers(Four), Keepers(back));
    }

    [Fact]
    public void A_node_that_has_left_stays_gone()
    {
        var left = Step(Step(TestSchema.After(Leaving, Begin(Leaving, (1, 100), (2, 200), (3, 300))), RingMove.Join), RingMove.Finish);
        Refused(left, Keep(4), "is not a member of the cluster: a node that has left can join again, with an empty data directory");
    }

    [Fact]
    public void A_removed_node_cannot_be_kept_and_decommissioning_it_is_a_no_op()
    {
        foreach (var removed in new[] { TestSchema.After(Four, Remove(4)), TestSchema.After(Leaving, Remove(4)),
            TestSchema.After(Four, new AddNode(Node(5), Id(4))), TestSchema.After(Leaving, new AddNode(Node(5), Id(4))) })
        {
            Refused(removed, Keep(4), "was removed for good, and any data that only it held is given up");
            var left = MetadataTransition.Apply(removed, Leave(4));
            Assert.Equal((false, ChangeRefusal.None, true), (left.Changed, left.Refusal, left.Metadata.Ring.Gone.Contains(Id(4))));
        }
    }

    [Fact]
    public void A_node_that_stays_after_all_can_be_removed_and_replaced()
    {
        var kept = TestSchema.After(Leaving, Keep(4));
        Assert.Contains(Id(4), TestSchema.After(kept, Remove(4)).Ring.Gone);
        Assert.Contains(Id(4), TestSchema.After(kept, new AddNode(Node(5), Id(4))).Ring.Gone);
    }

    [Fact]
    public void A_refused_second_decommission_names_the_node_already_leaving()
    {
        Refused(Leaving, Leave(3), "would have 2 nodes left when 127.0.0.4:9042 is gone, too");
        Assert.True(MetadataTransition.Apply(TestSchema.After(Leaving, Keep(4)), Leave(3)).Changed);
    }

    [Fact]
    public void A_replication_factor_that_needs_a_leaving_node_gives_a_warning()
    {
        Assert.Null(LeavingRules.Warning(Leaving, Leaving.Keyspaces["shop"]));
        var asked = TestSchema.After(Leaving, Copies(4));
        Assert.Equal(
            "Keyspace 'shop' is to keep 4 replicas in the cluster, which will have 3 nodes when 127.0.0.4:9042 is gone",
            LeavingRules.Warning(asked, asked.Keyspaces["shop"]));

        var kept = TestSchema.After(asked, Keep(4));
        Assert.Null(LeavingRules.Warning(kept, kept.Keyspaces["shop"]));
        Refused(kept, Leave(4), "keeps 4 replicas");
        Assert.True(MetadataTransition.Apply(TestSchema.After(kept, Copies(3)), Leave(4)).Changed);
    }

    /// <summary>Node 1 may leave only because node 4 is joining.</summary>
    [Fact]
    public void A_node_joining_for_a_leaving_one_cannot_leave_until_the_decommission_is_cancelled()
    {
        var swapped = TestSchema.After(Three, new AddNode(Node(4)), Leave(1));
        var filling = TestSchema.After(swapped, Begin(swapped, (2, 200), (3, 300), (4, 100)));
        Refused(filling, Leave(4), "would have 2 nodes left when 127.0.0.1:9042 is gone, too");
        Refused(filling, Remove(4), "would have 2 nodes left when 127.0.0.1:9042 is gone, too");

        var kept = TestSchema.After(filling, Keep(1));
        Assert.Equal(Keepers(Three), Keepers(kept));
        Assert.DoesNotContain(Id(4), TestSchema.After(kept, Leave(4)).Nodes.Keys);
    }

    /// <summary>Removing node 4 would leave fewer nodes than replicas, and node 1 is gone for good. So node 5 replaces node 4.</summary>
    [Fact]
    public void A_node_that_replaces_another_can_be_replaced_itself()
    {
        var replaced = TestSchema.After(Three, new AddNode(Node(4), Id(1)));
        Refused(replaced, Remove(4), "would have 2 nodes left");
        var again = TestSchema.After(replaced, new AddNode(Node(5), Id(4)));
        Assert.Equal([Id(2), Id(3), Id(5)], again.Nodes.Keys.Except(again.Ring.Gone));
    }

    /// <summary>Members with an earlier version must come to the same result, so the rule depends on the format level.</summary>
    [Fact]
    public void With_fewer_nodes_than_replicas_a_node_can_be_replaced_but_not_removed()
    {
        var few = TestSchema.After(Three, new CreateKeyspace(TestSchema.Keyspace("wide", 4), false)) with { FormatLevel = new(12) };
        Refused(few, Remove(1), "would have 2 nodes left");
        Assert.Equal([Id(1)], TestSchema.After(few, new AddNode(Node(4), Id(1))).Ring.Gone);
        Refused(few with { FormatLevel = new(11) }, new AddNode(Node(4), Id(1)), "would have 3 nodes left");
    }

    [Fact]
    public void A_joining_node_can_be_decommissioned_and_then_kept()
    {
        var joined = TestSchema.After(Three, new AddNode(Node(4)));
        Refused(TestSchema.After(joined, Leave(4)), Keep(4), "is not a member");

        // While ranges are moving to the node, it leaves only when the movement ends.
        var filling = TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150)));
        var told = TestSchema.After(filling, Leave(4));
        Assert.DoesNotContain(Id(4), Step(told, RingMove.Cancel).Nodes.Keys);
        var kept = TestSchema.After(told, Keep(4));
        Assert.Equal(Keepers(Four), Keepers(Step(Step(kept, RingMove.Join), RingMove.Finish)));
    }

    private static void Refused(ClusterMetadata metadata, MetadataChange order, string why)
    {
        var outcome = MetadataTransition.Apply(metadata, order);
        Assert.Equal((false, ChangeRefusal.Invalid), (outcome.Changed, outcome.Refusal));
        Assert.Contains(why, outcome.Message, StringComparison.Ordinal);
    }

    private static RemoveNode Leave(int node) => new(Id(node), IsGone: false);

    private static RemoveNode Remove(int node) => new(Id(node), IsGone: true);

    private static KeepNode Keep(int node) => new(Id(node));
}
