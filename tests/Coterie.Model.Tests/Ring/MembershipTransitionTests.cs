using System.Collections.Immutable;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Tests.Metadata;
using static Coterie.Model.Tests.Ring.TestRing;

namespace Coterie.Model.Tests.Ring;

/// <summary>Starts with nodes 1 to 3, one token each, at replication factor 3. Nodes 4 and 5 may join.</summary>
public sealed class MembershipTransitionTests
{
    /// <summary>Nodes 1 and 2 are in one rack, 3 and 4 in another. Each rack holds one of two replicas.</summary>
    private static readonly ClusterMetadata TwoRacks = TestSchema.After(
        ClusterMetadata.Empty,
        new FormCluster(TestSchema.Bootstrap.ClusterId, "test",
            [Node(1, 100), Node(2, 200), Node(3, 300) with { Rack = "r2" }, Node(4, 400) with { Rack = "r2" }])
            { FormatLevel = MembershipChange.Since },
        new CreateKeyspace(TestSchema.Keyspace("shop") with { Replication = new NetworkTopologyStrategy(ImmutableSortedDictionary<string, int>.Empty.Add("dc1", 2)) }, false),
        new CreateTable(TestSchema.Table("shop", "carts"), false));

    [Fact]
    public void A_new_member_owns_nothing_until_ranges_have_moved_to_it()
    {
        var joined = TestSchema.After(Three, new AddNode(Node(4)));
        Assert.Equal(["1 2 3"], Keepers(joined));

        var filling = TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150)));
        Assert.Equal(["1 2 3 > 1 2 4 Filling", "1 2 3 > 2 3 4 Filling", "1 2 3", "1 2 3 > 1 3 4 Filling"], Keepers(filling));

        var joint = Step(filling, RingMove.Join);
        Assert.Equal(["1 2 3 > 1 2 4 Joint", "1 2 3 > 2 3 4 Joint", "1 2 3", "1 2 3 > 1 3 4 Joint"], Keepers(joint));
        Assert.Equal(joint.Epoch, joint.Ring.LeastPlaced);

        var finished = Step(joint, RingMove.Finish);
        Assert.Equal(["1 2 4", "2 3 4", "1 2 3", "1 3 4"], Keepers(finished));
        Assert.Null(finished.Ring.Change);
        Assert.Equal(joint.Epoch, finished.Ring.LeastPlaced);
    }

    [Fact]
    public void A_change_that_is_cancelled_leaves_everything_where_it_was()
    {
        var joined = TestSchema.After(Three, new AddNode(Node(4)));
        var joint = Step(TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150))), RingMove.Join);
        Assert.Equal(["1 2 3"], Keepers(Step(joint, RingMove.Cancel)));
        Assert.Contains("1 2 3 > 2 3 4 Filling", Keepers(Step(joint, RingMove.GoBack)));
    }

    /// <summary>Node 3 is down: the ranges that it would give up stay in place, and the others move.</summary>
    [Fact]
    public void Ranges_that_need_an_absent_member_move_later()
    {
        var joined = TestSchema.After(Three, new AddNode(Node(4)));
        var begin = Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150));
        var filling = TestSchema.After(joined, begin);
        var without = TestSchema.After(filling, Without(filling, 3));
        Assert.Equal(Keepers(filling), Keepers(without));

        var joint = Step(without, RingMove.Join);
        Assert.Equal(["1 2 3 > 1 2 4 Filling", "1 2 3 > 2 3 4 Joint", "1 2 3", "1 2 3 > 1 3 4 Joint"], Keepers(joint));

        var finished = Step(joint, RingMove.Finish);
        Assert.Equal(["1 2 3 > 1 2 4 Filling", "2 3 4", "1 2 3", "1 3 4"], Keepers(finished));
        Assert.Equal((null, true), (finished.Ring.Change, finished.Ring.IsHoldingBack));
        Assert.Equal(Keepers(finished), Keepers(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(finished))));

        // Node 3 is back.
        var later = TestSchema.After(finished, begin with { Ring = finished.Ring.Epoch });
        Assert.Equal(Keepers(finished), Keepers(later));
        Assert.Equal(finished.Ring.TenuresOf("shop").HeldBack.Select(static tenure => tenure.Name), later.Ring.TenuresOf("shop").HeldBack.Select(static tenure => tenure.Name));
        var whole = Step(Step(later, RingMove.Join), RingMove.Finish);
        Assert.Equal(["1 2 4", "2 3 4", "1 2 3", "1 3 4"], Keepers(whole));
        Assert.False(whole.Ring.IsHoldingBack);
    }

    [Fact]
    public void A_joining_node_that_dies_before_it_owns_ranges_is_left_out()
    {
        var joined = TestSchema.After(Three, new AddNode(Node(4)), new AddNode(Node(5)));
        var both = TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150), (5, 250)));
        var one = TestSchema.After(both, Without(both, 5));
        Assert.Equal(["1 2 3 > 1 2 4 Filling", "1 2 3 > 2 3 4 Filling", "1 2 3", "1 2 3 > 1 3 4 Filling"], Keepers(one));

        var finished = Step(Step(one, RingMove.Join), RingMove.Finish);
        Assert.Equal(["1 2 4", "2 3 4", "1 2 3", "1 3 4"], Keepers(finished));
        Assert.Equal((5, true), (finished.Nodes.Count, finished.Nodes[Id(5)].Tokens.IsEmpty));
    }

    [Fact]
    public void A_replication_change_proceeds_for_ranges_that_need_no_absent_node()
    {
        var four = Joined(4, 150);
        var asked = TestSchema.After(four, Copies(2));
        var begun = TestSchema.After(asked, Begin(asked, (1, 100), (2, 200), (3, 300), (4, 150)));
        Assert.Equal(["1 2 4 > 1 4 Filling", "2 3 4 > 2 4 Filling", "1 2 3 > 2 3 Filling", "1 3 4 > 1 3 Filling"], Keepers(begun));

        var altered = Step(Step(TestSchema.After(begun, Without(begun, 1)), RingMove.Join), RingMove.Finish);
        Assert.Equal(["1 2 4 > 1 4 Filling", "2 4", "1 2 3 > 2 3 Filling", "1 3 4 > 1 3 Filling"], Keepers(altered));
        Assert.Equal((new SimpleStrategy(2), null), (altered.Keyspaces["shop"].Replication, altered.Keyspaces["shop"].PendingReplication));
    }

    /// <summary>Node 3 should take over a range from node 5. Node 1 holds that range until node 3 is back.</summary>
    [Fact]
    public void A_leaving_node_does_not_wait_for_an_absent_successor()
    {
        var joined = TestSchema.After(Joined(4, 150), new AddNode(Node(5)));
        var five = Step(Step(TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150), (5, 250))), RingMove.Join), RingMove.Finish);
        var leaving = TestSchema.After(five, new RemoveNode(Id(5), IsGone: false));
        var begin = Begin(leaving, (1, 100), (2, 200), (3, 300), (4, 150));
        var begun = TestSchema.After(leaving, begin);
        Assert.Contains("2 4 5 > 2 3 4 Filling", Keepers(begun));

        var without = TestSchema.After(begun, Without(begun, 3));
        Assert.Contains("2 4 5 > 1 2 4 Filling", Keepers(without));
        var finished = Step(Step(without, RingMove.Join), RingMove.Finish);
        Assert.DoesNotContain(Id(5), finished.Nodes.Keys);
        Assert.Contains("1 2 4 > 2 3 4 Filling", Keepers(finished));

        var later = TestSchema.After(finished, begin with { Ring = finished.Ring.Epoch });
        Assert.Equal(["1 2 4", "2 3 4", "1 2 3", "1 3 4"], Keepers(Step(Step(later, RingMove.Join), RingMove.Finish)));
    }

    /// <summary>Only the log entries that advance a range movement change a range's replicas. An entry that removes or keeps a node does not.</summary>
    [Fact]
    public void Deferred_ranges_stay_deferred_when_the_absent_node_is_removed()
    {
        var joined = TestSchema.After(Joined(4, 150), new AddNode(Node(5)));
        var begun = TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150), (5, 250)));
        var joint = Step(TestSchema.After(begun, Without(begun, 3)), RingMove.Join);
        Assert.Contains("1 2 3 > 2 3 5 Joint", Keepers(joint));
        Assert.Contains("2 3 4 > 2 4 5 Filling", Keepers(joint));
        Assert.Equal(Keepers(joint), Keepers(TestSchema.After(joint, new RemoveNode(Id(3), IsGone: true))));
        Assert.Equal(Keepers(joint), Keepers(TestSchema.After(joint, new RemoveNode(Id(1), IsGone: false))));
    }

    /// <summary>The leaving node has handed over the ranges that it could, and still serves the rest.</summary>
    [Fact]
    public void A_leaving_node_stays_while_leaving_would_reduce_the_replica_count()
    {
        var leaving = TestSchema.After(Joined(4, 150), new RemoveNode(Id(4), IsGone: false));
        var begin = Begin(leaving, (1, 100), (2, 200), (3, 300));
        var begun = TestSchema.After(leaving, begin);
        var finished = Step(Step(TestSchema.After(begun, Without(begun, 3)), RingMove.Join), RingMove.Finish);
        Assert.Contains(Id(4), finished.Nodes.Keys);

        var later = TestSchema.After(finished, begin with { Ring = finished.Ring.Epoch });
        Assert.DoesNotContain(Id(4), Step(Step(later, RingMove.Join), RingMove.Finish).Nodes.Keys);
    }

    [Fact]
    public void A_duplicate_or_out_of_order_ring_step_changes_nothing()
    {
        var joined = TestSchema.After(Three, new AddNode(Node(4)));
        var filling = TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150)));
        var step = new StepRingChange(filling.Ring.Epoch, RingMove.Join);
        var after = TestSchema.After(filling, step);
        Assert.False(MetadataTransition.Apply(after, step).Changed);
        Assert.False(MetadataTransition.Apply(filling, new StepRingChange(filling.Ring.Epoch, RingMove.Finish)).Changed);
        Assert.False(MetadataTransition.Apply(filling, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150))).Changed);
    }

    [Fact]
    public void A_node_leaves_once_its_ranges_have_moved()
    {
        var four = Joined(4, 150);
        var leaving = TestSchema.After(four, new RemoveNode(Id(2), IsGone: false));
        Assert.Equal(4, leaving.Nodes.Count);

        var moved = Step(Step(TestSchema.After(leaving, Begin(leaving, (1, 100), (3, 300), (4, 150))), RingMove.Join), RingMove.Finish);
        Assert.Equal([Id(1), Id(3), Id(4)], moved.Nodes.Keys);
        Assert.Empty(moved.Ring.Leaving);
        Assert.DoesNotContain(Node(2).PeerAddress, moved.Voters);
        Assert.Equal(3, moved.Voters.Length);
    }

    [Fact]
    public void A_new_member_without_ranges_leaves_at_once()
    {
        var joined = TestSchema.After(Three, new AddNode(Node(4)));
        Assert.Equal(3, TestSchema.After(joined, new RemoveNode(Id(4), IsGone: false)).Nodes.Count);
    }

    [Fact]
    public void A_removed_node_is_no_longer_a_voter()
    {
        var four = Joined(4, 150);
        Assert.Equal(4, four.Voters.Length);
        Assert.Equal(3, TestSchema.After(four, new RemoveNode(Id(2), IsGone: true)).Voters.Length);
    }

    [Theory]
    [InlineData(1, "Keyspace 'shop' keeps 3 replicas in the cluster, which would have 2 nodes left")]
    [InlineData(9, "is not a member of the cluster")]
    public void A_node_that_is_needed_stays(int node, string problem)
    {
        var outcome = MetadataTransition.Apply(Three, new RemoveNode(Id(node), IsGone: false));
        Assert.False(outcome.Changed);
        Assert.Contains(problem, outcome.Message, StringComparison.Ordinal);
    }

    /// <summary>With three nodes and replication factor 3, no node could be removed without a replacement.</summary>
    [Fact]
    public void A_new_member_takes_the_place_of_one_that_is_gone()
    {
        var replaced = TestSchema.After(Three, new AddNode(Node(4), Id(2)));
        Assert.Equal((4, true), (replaced.Nodes.Count, replaced.Ring.Gone.Contains(Id(2))));
        Assert.Equal(["1 3 4"], Keepers(Step(Step(TestSchema.After(replaced, Begin(replaced, (1, 100), (3, 300), (4, 200))), RingMove.Join), RingMove.Finish)));

        var unknown = MetadataTransition.Apply(Three, new AddNode(Node(4), Id(9)));
        Assert.Equal((false, 3), (unknown.Changed, unknown.Metadata.Nodes.Count));
    }

    [Fact]
    public void Rows_move_before_a_new_replication_factor_takes_effect()
    {
        var five = TestSchema.After(
            ClusterMetadata.Empty,
            new FormCluster(TestSchema.Bootstrap.ClusterId, "test", [Node(1, 100), Node(2, 200), Node(3, 300), Node(4, 400)]) { FormatLevel = MembershipChange.Since },
            new CreateKeyspace(TestSchema.Keyspace("shop"), false),
            new CreateTable(TestSchema.Table("shop", "carts"), false));
        var asked = TestSchema.After(five, Copies(1));
        Assert.Equal(new SimpleStrategy(1), asked.Keyspaces["shop"].RequestedReplication);
        Assert.Equal(Keepers(five), Keepers(asked));
        Assert.Equal(ChangeRefusal.None, MetadataTransition.Apply(asked, Copies(1)).Refusal);

        var begun = TestSchema.After(asked, Begin(asked, (1, 100), (2, 200), (3, 300), (4, 400)));
        Assert.Equal(["1 2 3 > 1 Filling", "2 3 4 > 2 Filling", "1 3 4 > 3 Filling", "1 2 4 > 4 Filling"], Keepers(begun));

        var finished = Step(Step(begun, RingMove.Join), RingMove.Finish);
        Assert.Equal(["1", "2", "3", "4"], Keepers(finished));
        Assert.All(finished.Ring.TenuresOf("shop").Spans, span => Assert.Equal(finished.Epoch, span.Tenure.Began));
        Assert.Equal((new SimpleStrategy(1), null), (finished.Keyspaces["shop"].Replication, finished.Keyspaces["shop"].PendingReplication));
    }

    /// <summary>Two operators make opposite changes. The later change wins, and is not blocked by the range movement that the earlier one began.</summary>
    [Fact]
    public void Reverting_a_replication_change_cancels_the_move()
    {
        var asked = TestSchema.After(Three, Copies(2));
        var joint = Step(TestSchema.After(asked, Begin(asked, (1, 100), (2, 200), (3, 300))), RingMove.Join);
        var back = TestSchema.After(joint, Copies(3));
        Assert.Equal(["1 2 3"], Keepers(back));
        Assert.Equal((null, null), (back.Ring.Change, back.Keyspaces["shop"].PendingReplication));
        Assert.Equal(new SimpleStrategy(1), TestSchema.After(joint, Copies(1)).Keyspaces["shop"].PendingReplication);
    }

    /// <summary>A join can take hours. The new replication waits for the next ring change.</summary>
    [Fact]
    public void A_keyspace_that_is_altered_while_ranges_move_does_not_stop_them()
    {
        var joined = TestSchema.After(Three, new AddNode(Node(4)));
        var filling = TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150)));
        var altered = TestSchema.After(filling, Copies(2));
        Assert.Equal(Keepers(filling), Keepers(altered));

        var finished = Step(Step(altered, RingMove.Join), RingMove.Finish);
        Assert.Equal(["1 2 4", "2 3 4", "1 2 3", "1 3 4"], Keepers(finished));
        Assert.Equal(new SimpleStrategy(2), finished.Keyspaces["shop"].PendingReplication);
    }

    [Fact]
    public void A_keyspace_without_tables_changes_replication_at_once()
    {
        var empty = TestSchema.After(Three, new DropTable("shop", "carts", false), Copies(2));
        Assert.Equal((new SimpleStrategy(2), null), (empty.Keyspaces["shop"].Replication, empty.Keyspaces["shop"].PendingReplication));
    }

    [Fact]
    public void A_pending_replication_change_round_trips()
    {
        var asked = TestSchema.After(Three, Copies(2));
        var filling = TestSchema.After(asked, Begin(asked, (1, 100), (2, 200), (3, 300)));
        var read = MetadataCodec.DecodeMetadata(MetadataCodec.Encode(filling));
        Assert.Equal(Keepers(filling), Keepers(read));
        Assert.Equal(filling.Keyspaces["shop"].PendingReplication, read.Keyspaces["shop"].PendingReplication);
    }

    [Fact]
    public void Leader_based_keyspaces_move_one_Raft_member_at_a_time()
    {
        var global = TestSchema.After(
            Three, new CreateKeyspace(TestSchema.Keyspace("bank") with { Consistency = KeyspaceConsistency.Global }, false), new CreateTable(TestSchema.Table("bank", "accounts"), false));
        var joined = TestSchema.After(global, new AddNode(Node(4)));
        var moved = Step(Step(TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150))), RingMove.Join), RingMove.Finish);
        Assert.Equal(["1 2 3"], Keepers(moved, "bank"));

        var leaving = TestSchema.After(moved, new RemoveNode(Id(1), IsGone: false));
        var without = Step(Step(TestSchema.After(leaving, Begin(leaving, (2, 200), (3, 300), (4, 150))), RingMove.Join), RingMove.Finish);
        Assert.Contains(Id(1), without.Nodes.Keys);
        var group = Assert.Single(without.Ring.Leaders!.Groups).Key;
        Assert.False(MetadataTransition.Apply(without, new MoveRaftMembers([new MemberMove(group, Id(1), Id(2))])).Changed);
        var moving = TestSchema.After(without, new MoveRaftMembers([new MemberMove(group, Id(1), Id(4))]));
        Assert.Equal(["1 2 3 > 2 3 4 Filling"], Keepers(moving, "bank"));
        Assert.False(MetadataTransition.Apply(moving, Taken(group, 0b0111)).Changed);
        var taken = TestSchema.After(moving, Taken(group, 0b1110));
        Assert.Equal(["2 3 4"], Keepers(taken, "bank"));
        Assert.Equal(taken.Epoch, taken.Ring.LeastPlaced);
        Assert.DoesNotContain(Id(1), taken.Nodes.Keys);
        Assert.Equal(MetadataCodec.Encode(taken), MetadataCodec.Encode(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(taken))));
    }

    /// <summary>The Raft group may already have removed the old member, and then needs the new member's vote to add the old one back.</summary>
    [Fact]
    public void A_node_whose_move_into_a_group_is_reverted_stays_until_the_Raft_log_confirms_it()
    {
        var global = TestSchema.After(
            Three, new CreateKeyspace(TestSchema.Keyspace("bank") with { Consistency = KeyspaceConsistency.Global }, false),
                new CreateTable(TestSchema.Table("bank", "accounts"), false), new AddNode(Node(4)));
        var four = Step(Step(TestSchema.After(global, Begin(global, (1, 100), (2, 200), (3, 300), (4, 150))), RingMove.Join), RingMove.Finish);
        var group = Assert.Single(four.Ring.Leaders!.Groups).Key;
        var back = TestSchema.After(four, new MoveRaftMembers([new MemberMove(group, Id(1), Id(4))]), new MoveRaftMembers([new MemberMove(group, Id(4), Id(1))]));
        var roster = back.Ring.Leaders!.Groups[group];
        Assert.True(roster.IsMoving && roster.Has(Id(4)));
        Assert.Equal(MetadataCodec.Encode(back), MetadataCodec.Encode(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(back))));

        roster = TestSchema.After(back, Taken(group, roster.Wanted)).Ring.Leaders!.Groups[group];
        Assert.False(roster.IsMoving || roster.Has(Id(4)));
        Assert.True(roster.Has(Id(1)));
    }

    [Fact]
    public void A_split_group_and_its_parts_do_not_move_until_the_parts_have_started()
    {
        var global = TestSchema.After(
            Three, new CreateKeyspace(TestSchema.Keyspace("bank") with { Consistency = KeyspaceConsistency.Global }, false),
                new CreateTable(TestSchema.Table("bank", "accounts"), false), new AddNode(Node(4)));
        var four = Step(Step(TestSchema.After(global, Begin(global, (1, 100), (2, 200), (3, 300), (4, 150))), RingMove.Join), RingMove.Finish);
        var group = Assert.Single(four.Ring.Leaders!.Groups).Key;
        Assert.False(MetadataTransition.Apply(four, new DivideGroup(group, [])).Changed);
        Assert.False(MetadataTransition.Apply(four, new DivideGroup(group, [new Token(5), new Token(5)])).Changed);
        Assert.False(MetadataTransition.Apply(four, new DivideGroup(new GroupId(1), [new Token(5)])).Changed);

        var divided = TestSchema.After(four, new DivideGroup(group, [new Token(0)]));
        var (part, roster) = divided.Ring.Leaders!.Groups.Single(one => one.Key != group);
        Assert.Equal([new GroupSpan(new Token(0), group), new GroupSpan(new Token(long.MaxValue), part)], divided.Ring.Leaders.Keyspaces["bank"]);
        Assert.Equal(divided.Epoch, divided.Ring.LeastPlaced);
        Assert.All([group, part], one => Assert.False(MetadataTransition.Apply(divided, new MoveRaftMembers([new MemberMove(one, Id(1), Id(4))])).Changed));
        Assert.All([group, part], one => Assert.False(MetadataTransition.Apply(divided, new DivideGroup(one, [new Token(-5), new Token(5)])).Changed));

        var begun = TestSchema.After(divided, Taken(part, roster.Present));
        Assert.All([group, part], one => Assert.True(MetadataTransition.Apply(begun, new MoveRaftMembers([new MemberMove(one, Id(1), Id(4))])).Changed));
        Assert.Equal((divided.Epoch, begun.Epoch), (divided.Ring.Leaders.PartsChangedAt(group), begun.Ring.Leaders!.PartsChangedAt(group)));
    }

    [Fact]
    public void A_node_needed_for_a_requested_replication_factor_cannot_leave()
    {
        var two = TestSchema.After(Three, Copies(2));
        var fewer = Step(Step(TestSchema.After(two, Begin(two, (1, 100), (2, 200), (3, 300))), RingMove.Join), RingMove.Finish);
        Assert.True(MetadataTransition.Apply(fewer, new RemoveNode(Id(3), IsGone: false)).Changed);
        Assert.Contains("keeps 3 replicas", MetadataTransition.Apply(TestSchema.After(fewer, Copies(3)), new RemoveNode(Id(3), IsGone: false)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_leader_based_keyspace_without_tables_does_not_delay_a_leaving_node()
    {
        var global = TestSchema.After(Three, new CreateKeyspace(TestSchema.Keyspace("bank") with { Consistency = KeyspaceConsistency.Global }, false), new AddNode(Node(4)));
        var leaving = TestSchema.After(global, new RemoveNode(Id(1), IsGone: false));
        var without = Step(Step(TestSchema.After(leaving, Begin(leaving, (2, 200), (3, 300), (4, 150))), RingMove.Join), RingMove.Finish);
        Assert.DoesNotContain(Id(1), without.Nodes.Keys);
        Assert.Equal(["2 3 4"], Keepers(without, "bank"));
        Assert.Empty(TestSchema.After(without, new DropKeyspace("bank", false)).Ring.Leaders!.Groups);
    }

    [Fact]
    public void Rows_move_before_a_rack_change_takes_effect()
    {
        var moved = TestSchema.After(TwoRacks, new ChangeRack(Id(2), "r2"));
        Assert.Equal(["1 3", "2 3", "1 4"], Keepers(moved));
        Assert.False(MetadataTransition.Apply(moved, new ChangeRack(Id(2), "r2")).Changed);

        var filling = TestSchema.After(moved, Begin(moved, (1, 100), (2, 200), (3, 300), (4, 400)));
        Assert.Equal(["1 3 > 1 2 Filling", "2 3 > 1 2 Filling", "1 3", "1 4"], Keepers(filling));
        Assert.Equal("r1", filling.Nodes[Id(2)].Rack);
        Assert.Equal(Keepers(filling), Keepers(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(filling))));

        var finished = Step(Step(filling, RingMove.Join), RingMove.Finish);
        Assert.Equal(["1 2", "1 3", "1 4"], Keepers(finished));
        Assert.Equal(("r2", true), (finished.Nodes[Id(2)].Rack, finished.Ring.Racks.IsEmpty));
    }

    [Fact]
    public void Reverting_a_rack_change_cancels_the_move()
    {
        var moved = TestSchema.After(TwoRacks, new ChangeRack(Id(2), "r2"));
        var joint = Step(TestSchema.After(moved, Begin(moved, (1, 100), (2, 200), (3, 300), (4, 400))), RingMove.Join);
        var back = TestSchema.After(joint, new ChangeRack(Id(2), "r1"));
        Assert.Equal(Keepers(TwoRacks), Keepers(back));
        Assert.Equal((null, true), (back.Ring.Change, back.Ring.Racks.IsEmpty));
        Assert.Equal("r3", TestSchema.After(joint, new ChangeRack(Id(2), "r3")).Ring.Racks[Id(2)]);
    }

    [Fact]
    public void A_rack_change_does_not_move_leader_based_keyspaces()
    {
        var global = TestSchema.After(
            TwoRacks,
            new CreateKeyspace(TestSchema.Keyspace("bank") with { Consistency = KeyspaceConsistency.Global, Replication = TwoRacks.Keyspaces["shop"].Replication }, false),
            new CreateTable(TestSchema.Table("bank", "accounts"), false),
            new ChangeRack(Id(2), "r2"));
        var finished = Step(Step(TestSchema.After(global, Begin(global, (1, 100), (2, 200), (3, 300), (4, 400))), RingMove.Join), RingMove.Finish);
        Assert.Equal(["1 2", "1 3", "1 4"], Keepers(finished));
        Assert.Equal(Keepers(TwoRacks), Keepers(finished, "bank"));
        Assert.Equal(Keepers(TwoRacks), Keepers(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(finished)), "bank"));
    }

    [Fact]
    public void A_moved_range_begins_a_tenure_that_records_its_predecessor()
    {
        var four = Joined(4, 150);
        var tenure = four.Ring.TenuresOf("shop").Of(new Token(0));
        Assert.NotEqual((UInt128)0, tenure.Name);
        Assert.Equal(Tenure.NameOf([Id(1), Id(2), Id(3)]), tenure.Before[^1].Name);
        Assert.Equal(Id(4), Assert.Single(tenure.Joined).Key);
        Assert.Equal((UInt128)0, four.Ring.TenuresOf("shop").Of(new Token(180)).Name);
        Assert.Empty(TestSchema.After(four, new DropKeyspace("shop", false)).Ring.Tenures);
    }

    [Fact]
    public void Ranges_that_reach_the_same_replicas_from_different_ones_keep_separate_tenures()
    {
        // The replica set {2, 3, 4} takes over one range from the set {1, 2, 3}, and already held another range.
        var four = Joined(4, 150);
        var before = four.Ring.TenuresOf("shop").Of(new Token(0)).Name;
        var joined = TestSchema.After(four, new AddNode(Node(5)));
        var five = Step(Step(TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 150), (5, 250))), RingMove.Join), RingMove.Finish);
        var names = five.Ring.TenuresOf("shop").Spans.Select(static span => span.Tenure.Name).Distinct().ToList();
        Assert.True(names.Count > 2);
        Assert.Equal(before, five.Ring.TenuresOf("shop").Of(new Token(0)).Name);
    }

    [Fact]
    public void A_member_without_tokens_is_refused_tokens_that_others_have()
    {
        var joined = TestSchema.After(Three, new AddNode(Node(4)));
        Assert.False(MetadataTransition.Apply(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (4, 100))).Changed);
        Assert.False(MetadataTransition.Apply(joined, Begin(joined, (1, 100), (2, 200), (4, 150))).Changed);
        Assert.False(MetadataTransition.Apply(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (7, 150))).Changed);
    }

    private static ConfirmRaftMembers Taken(GroupId group, ulong memberIds) => new(ImmutableSortedDictionary<GroupId, ulong>.Empty.Add(group, memberIds));
}
