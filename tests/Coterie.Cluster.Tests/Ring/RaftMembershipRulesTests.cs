using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using static Coterie.Cluster.Tests.Ring.TestNodes;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>Tests single plans for given Raft groups. A group is written as the digits of its members.</summary>
public sealed class RaftMembershipRulesTests
{
    private static readonly SimpleStrategy Three = new(3);
    private static readonly SimpleStrategy Four = new(4);

    [Fact]
    public void A_node_without_tokens_gets_no_group()
    {
        var cluster = Cluster(Nodes(3), Three, "123");
        Assert.Null(Next(cluster with { Nodes = cluster.Nodes.Add(Id(4), Node(4)) }));
    }

    [Fact]
    public void Nothing_is_planned_without_groups() => Assert.Null(Next(Cluster(Nodes(3), Three)));

    [Fact]
    public void Nothing_is_planned_without_live_nodes() =>
        Assert.Null(RaftMembershipPlan.Next(Cluster(Nodes(4), Three, "123"), static _ => false));

    [Fact]
    public void A_leaving_member_is_replaced_before_its_group_grows() =>
        Assert.Equal([new(Group(0), Id(1), Id(4))], Moves(Node1Leaving(Cluster(Nodes(5), Four, "123"))));

    [Fact]
    public void A_leaving_member_is_replaced_before_loads_are_balanced() =>
        Assert.Equal([new(Group(0), Id(1), Id(5))], Moves(Node1Leaving(Cluster(Nodes(5), Three, ["123", .. Times(30, "234")]))));

    [Fact]
    public void A_leaving_member_stays_in_a_part_that_has_not_begun() =>
        Assert.DoesNotContain(Moves(Node1Leaving(Splitting(Cluster(Nodes(4), Three, "123", "123")))), static one => one.Group == Group(1));

    [Fact]
    public void A_group_without_ranges_gets_no_successor_for_a_leaving_member()
    {
        var cluster = WithRoster(Cluster(Nodes(4), Three, "123"), 1, Roster("123"));
        Assert.Equal([new(Group(0), Id(1), Id(4))], Moves(Node1Leaving(cluster)));
    }

    [Fact]
    public void A_group_gets_only_as_many_members_as_it_lacks() =>
        Assert.Equal([new(Group(0), null, Id(4))], Moves(Cluster(Nodes(6), Four, "123")));

    [Fact]
    public void A_group_that_is_getting_a_member_does_not_get_another() =>
        Assert.Null(Next(WithRoster(Cluster(Nodes(5), Four, "123"), 0, Roster("123").Replace(null, Id(4))!)));

    [Fact]
    public void A_group_that_is_being_split_does_not_grow() => Assert.Null(Next(Splitting(Cluster(Nodes(4), Four, "123", "123"))));

    [Fact]
    public void Loads_are_not_balanced_while_a_group_moves() =>
        Assert.Null(Next(WithRoster(Cluster(Nodes(5), Three, Times(30, "123")), 0, Roster("123").Replace(Id(1), Id(4))!)));

    [Fact]
    public void At_most_eight_groups_get_a_new_member_at_once_whatever_the_cause()
    {
        var groups = Times(60, "123");
        Assert.Equal(8, Moves(Node1Leaving(Cluster(Nodes(4), Three, groups))).Length);
        Assert.Equal(8, Moves(Cluster(Nodes(4), Four, groups)).Length);
        Assert.Equal(8, Moves(Cluster([Node(1), Beside(2, 1), Node(3), Node(4)], Three, groups)).Length);
        Assert.Equal(8, Moves(Cluster(Nodes(6), Three, groups)).Length);
    }

    [Fact]
    public void A_large_group_is_split_before_any_group_moves_for_balance() =>
        Assert.IsType<DivideGroup>(Next(Cluster(Nodes(4), Three, "123", "123")));

    [Fact]
    public void A_group_with_a_dead_member_is_not_split() =>
        Assert.Null(RaftMembershipPlan.Next(Cluster(Nodes(4), Three, "123"), static node => node != Id(3)));

    [Fact]
    public void A_plan_that_separates_members_on_one_machine_also_balances_loads()
    {
        var moves = Moves(Cluster([Node(1), Beside(2, 1), .. Nodes(6).Skip(2)], Three, "123", "134", "134", "134"));
        Assert.Equal(new(Group(0), Id(1), Id(5)), moves[0]);
        Assert.Contains(moves, static move => move.To == Id(6));
    }

    [Fact]
    public void Members_on_one_machine_stay_if_no_machine_is_free() =>
        Assert.Null(Next(Cluster([Node(1), Beside(2, 1), Node(3), Beside(4, 3)], Three, "123", "124", "134", "234")));

    [Fact]
    public void Balancing_does_not_put_two_members_into_one_rack()
    {
        NodeInfo[] nodes = [Node(1, rack: "a"), Node(2, rack: "b"), Node(3, rack: "c"), Node(4, rack: "c")];
        Assert.Equal([Id(3)], Moves(Cluster(nodes, Three, Times(60, "123"))).Select(static move => move.From).Distinct());
    }

    [Fact]
    public void Balancing_begins_with_the_most_loaded_node()
    {
        var first = Moves(Cluster(Nodes(6), Three, [.. Times(30, "135"), .. Times(30, "234")]))[0];
        Assert.Equal((Id(3), Id(6)), (first.From, first.To));
    }

    [Fact]
    public void Under_NetworkTopologyStrategy_a_successor_is_in_the_same_data_centre()
    {
        var local = TestStrategies.Topology(("dc1", 2));
        Assert.Equal([new(Group(0), Id(1), Id(4))], Moves(Node1Leaving(Cluster([.. Nodes(2), Node(3, "dc2"), Node(4)], local, "12"))));
        Assert.DoesNotContain(Moves(Node1Leaving(Cluster([.. Nodes(2), Node(3, "dc2")], local, "12"))), static move => move.To == Id(3));
    }

    [Fact]
    public void Under_SimpleStrategy_a_successor_may_be_in_another_data_centre_whatever_other_groups_use()
    {
        var cluster = WithRoster(Cluster([.. Nodes(3), Node(4, "dc2")], Three, "123"), 1, Roster("23"));
        cluster = WithKeyspace(cluster, "shop", TestStrategies.Topology(("dc1", 2)), [new(new Token(long.MaxValue), Group(1))]);
        Assert.Equal([new(Group(0), Id(1), Id(4))], Moves(Node1Leaving(cluster)));
    }

    /// <summary>The pending change would move the member back, and so on for as long as it is pending.</summary>
    [Fact]
    public void A_successor_stays_in_the_data_centre_once_NetworkTopologyStrategy_is_requested()
    {
        var cluster = Cluster([.. Nodes(3), Node(4, "dc2")], Three, "123");
        var asked = cluster.Keyspaces["bank"] with { PendingReplication = TestStrategies.Topology(("dc1", 3)) };

        var moves = Moves(Node1Leaving(cluster with { Keyspaces = cluster.Keyspaces.SetItem("bank", asked) }));

        Assert.DoesNotContain(moves, static move => move.To == Id(4));
    }

    private static MembershipChange? Next(ClusterMetadata cluster) => RaftMembershipPlan.Next(cluster, static _ => true);

    private static MemberMove[] Moves(ClusterMetadata cluster) =>
        Next(cluster) is { } change ? [.. Assert.IsType<MoveRaftMembers>(change).Moves] : [];

    /// <summary>Creates a cluster with one leader-based keyspace, of which each group has an equal part.</summary>
    private static ClusterMetadata Cluster(NodeInfo[] nodes, ReplicationStrategy replication, params string[] groups)
    {
        var cluster = ClusterMetadata.Empty with
        {
            Nodes = TokenAllocation.Even(nodes).ToImmutableSortedDictionary(static node => node.Id, static node => node),
            Ring = RingState.AtRest with { Leaders = LeaderLayout.Of(ClusterMetadata.Empty) },
        };
        cluster = groups.Index().Aggregate(cluster, static (before, group) => WithRoster(before, group.Index, Roster(group.Item)));
        var ends = groups.Select((_, i) => new Token((long)(long.MinValue + ((Int128)ulong.MaxValue * (i + 1) / groups.Length))));
        return WithKeyspace(cluster, "bank", replication, [.. ends.Select(static (end, i) => new GroupSpan(end, Group(i)))]);
    }

    private static ClusterMetadata WithKeyspace(
        ClusterMetadata cluster, string name, ReplicationStrategy replication, ImmutableArray<GroupSpan> spans)
    {
        var keyspace = new KeyspaceSchema(name, replication) { Consistency = KeyspaceConsistency.Global };
        keyspace = keyspace with { Tables = keyspace.Tables.Add("t", RaftMembershipPlanTests.Table(name, "t")) };
        var layout = cluster.Ring.Leaders! with { Keyspaces = cluster.Ring.Leaders.Keyspaces.Add(name, spans) };
        return cluster with { Keyspaces = cluster.Keyspaces.Add(name, keyspace), Ring = cluster.Ring with { Leaders = layout } };
    }

    private static ClusterMetadata WithRoster(ClusterMetadata cluster, int group, RaftRoster roster)
    {
        var layout = cluster.Ring.Leaders! with { Groups = cluster.Ring.Leaders.Groups.SetItem(Group(group), roster) };
        return cluster with { Ring = cluster.Ring with { Leaders = layout } };
    }

    /// <summary>Makes the second group a part that was split from the first one and has not begun.</summary>
    private static ClusterMetadata Splitting(ClusterMetadata cluster) =>
        WithRoster(cluster, 1, cluster.Ring.Leaders!.Groups[Group(0)] with { Parent = new GroupPart(Group(0), new Epoch(1)) });

    private static ClusterMetadata Node1Leaving(ClusterMetadata cluster) => cluster with { Ring = cluster.Ring with { Leaving = [Id(1)] } };

    private static GroupId Group(int number) => GroupId.Of([Id(number)]);

    private static RaftRoster Roster(string members) => RaftRoster.Of(members.Select(static digit => Id(digit - '0')));

    private static string[] Times(int count, string members) => [.. Enumerable.Repeat(members, count)];

    private static NodeInfo[] Nodes(int count) => [.. Enumerable.Range(1, count).Select(static number => Node(number))];

    private static NodeInfo Beside(int number, int first) => Node(number) with { Machine = Id(first) };
}
