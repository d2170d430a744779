using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>Tests how members are placed and replaced in the Raft groups of leader-based keyspaces.</summary>
public sealed class RaftMembershipPlanTests
{
    [Fact]
    public void A_balanced_cluster_needs_no_moves() => Assert.Null(Next(Cluster(3, 3)));

    [Fact]
    public void Adding_nodes_splits_the_group_and_balances_the_load()
    {
        var cluster = Cluster(3, 6);
        Assert.IsType<DivideGroup>(Next(cluster));
        var settled = Settle(cluster);
        var loads = Loads(settled);
        Assert.Equal(6, loads.Count);
        Assert.InRange(loads.Values.Max() - loads.Values.Min(), 0, 0.1 * loads.Values.Average());
    }

    [Fact]
    public void A_group_with_scattered_ranges_is_split_into_equal_parts()
    {
        var cluster = Cluster(4, 8);
        var division = Assert.IsType<DivideGroup>(Next(cluster));
        var before = cluster.Ring.Leaders!.Weights();
        var parts = Apply(cluster, division).Ring.Leaders!.Weights().RemoveRange(before.Keys.Where(group => group != division.Group));
        Assert.Equal(division.Ends.Length + 1, parts.Count);
        Assert.All(parts.Values, weight => Assert.Equal(before[division.Group] / parts.Count, weight, 9));
    }

    [Fact]
    public void Leaving_nodes_are_replaced_first_and_by_nodes_that_stay()
    {
        var cluster = Settle(Cluster(3, 6));
        cluster = cluster with { Ring = cluster.Ring with { Leaving = [Id(1), Id(2)] } };
        var moves = Assert.IsType<MoveRaftMembers>(Next(cluster)).Moves;
        Assert.All(moves, move => Assert.Contains(move.From!.Value, cluster.Ring.Leaving));
        Assert.All(moves, move => Assert.DoesNotContain(move.To!.Value, cluster.Ring.Leaving));
        Assert.Equal(4, Loads(Settle(cluster)).Count);
    }

    /// <summary>A move waits for a dead node that is to be a member, and a moving group is not resized, so neither would end.</summary>
    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void A_moving_group_gives_up_a_leaving_node_without_a_successor_if_it_has_a_copy_to_spare(int copies, bool isGivenUp)
    {
        var cluster = Cluster(3, 4);
        var group = Assert.Single(cluster.Ring.Leaders!.Groups).Key;
        cluster = Apply(cluster, new MoveRaftMembers([new(group, Id(1), Id(4))]));
        cluster = copies == 3 ? cluster : Asked(cluster, "bank", new SimpleStrategy(copies));
        cluster = cluster with { Ring = cluster.Ring with { Leaving = [Id(4)] } };

        // The only possible successor is dead.
        var change = RaftMembershipPlan.Next(cluster, static node => node != Id(1) && node != Id(4));

        Assert.Equal(isGivenUp ? [new MemberMove(group, Id(4), null)] : [], (change as MoveRaftMembers)?.Moves.ToList() ?? []);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void A_shared_moving_group_gives_up_a_leaving_node_only_if_every_keyspace_can_spare_the_copy(int copiesOfShop, bool isGivenUp)
    {
        var shop = new KeyspaceSchema("shop", new SimpleStrategy(3)) { Consistency = KeyspaceConsistency.Global };
        var cluster = Apply(Apply(Cluster(3, 3), new CreateKeyspace(shop, false)), new CreateTable(Table("shop", "carts"), false));
        var group = Assert.Single(cluster.Ring.Leaders!.Groups).Key;
        cluster = Apply(cluster with { Nodes = Nodes(4) }, new MoveRaftMembers([new(group, Id(1), Id(4))]));
        cluster = Asked(cluster, "bank", new SimpleStrategy(2));
        cluster = copiesOfShop == 3 ? cluster : Asked(cluster, "shop", new SimpleStrategy(copiesOfShop));
        cluster = cluster with { Ring = cluster.Ring with { Leaving = [Id(4)] } };

        var change = RaftMembershipPlan.Next(cluster, static node => node != Id(1) && node != Id(4));

        Assert.Equal(isGivenUp ? [new MemberMove(group, Id(4), null)] : [], (change as MoveRaftMembers)?.Moves.ToList() ?? []);
    }

    [Fact]
    public void No_replica_is_moved_to_a_dead_node()
    {
        var cluster = Settle(Cluster(3, 6));
        cluster = cluster with { Ring = cluster.Ring with { Leaving = [Id(1)] } };
        var change = Assert.IsType<MoveRaftMembers>(RaftMembershipPlan.Next(cluster, static node => node != Id(4)));
        Assert.All(change.Moves, static move => Assert.NotEqual(Id(4), move.To));
    }

    [Fact]
    public void Groups_follow_a_change_of_the_replication_factor()
    {
        var more = Settle(Asked(Cluster(5, 5), "bank", new SimpleStrategy(5)));
        Assert.All(more.Ring.Leaders!.Groups.Values, static roster => Assert.Equal(5, roster.In(roster.Present).Count()));
        Assert.Equal((new SimpleStrategy(5), null), (more.Keyspaces["bank"].Replication, more.Keyspaces["bank"].PendingReplication));

        var fewer = Settle(Asked(more, "bank", new SimpleStrategy(2)));
        Assert.All(fewer.Ring.Leaders!.Groups.Values, static roster => Assert.Equal(2, roster.In(roster.Present).Count()));
        Assert.Equal(5, Loads(fewer).Count);
    }

    [Fact]
    public void Two_concurrent_plans_remove_only_one_replica()
    {
        var asked = Asked(Cluster(3, 3), "bank", new SimpleStrategy(2));
        var first = Assert.IsType<MoveRaftMembers>(Next(asked));
        var roster = asked.Ring.Leaders!.Groups[first.Moves[0].Group];
        var other = roster.In(roster.Present).First(node => node != first.Moves[0].From);
        Assert.False(MetadataTransition.Apply(Apply(asked, first), new MoveRaftMembers([first.Moves[0] with { From = other }])).Changed);
    }

    [Fact]
    public void A_keyspace_can_change_its_replication_factor_independently_of_one_that_shared_its_group()
    {
        var two = Apply(
            Apply(
                Cluster(4, 4),
                new CreateKeyspace(new KeyspaceSchema("shop", new SimpleStrategy(3)) { Consistency = KeyspaceConsistency.Global }, false)),
            new CreateTable(Table("shop", "carts"), false));
        var asked = Settle(Asked(two, "shop", new SimpleStrategy(4)));
        var layout = asked.Ring.Leaders!;
        Assert.All(layout.Keyspaces["shop"], span => Assert.Equal(4, layout.Groups[span.Group].In(layout.Groups[span.Group].Present).Count()));
        Assert.All(layout.Keyspaces["bank"], span => Assert.Equal(3, layout.Groups[span.Group].In(layout.Groups[span.Group].Present).Count()));
    }

    [Fact]
    public void A_keyspace_can_change_its_replication_factor_beside_one_without_tables()
    {
        var empty = new KeyspaceSchema("empty", new SimpleStrategy(3)) { Consistency = KeyspaceConsistency.Global };

        var settled = Settle(Asked(Apply(Cluster(4, 4), new CreateKeyspace(empty, false)), "bank", new SimpleStrategy(4)));

        Assert.Equal((new SimpleStrategy(4), null), (settled.Keyspaces["bank"].Replication, settled.Keyspaces["bank"].PendingReplication));
    }

    [Fact]
    public void A_group_is_not_split_for_keyspaces_that_ask_for_the_same_copies_in_other_words()
    {
        var cluster = Cluster(3, 3);
        var named = new NetworkTopologyStrategy(ImmutableSortedDictionary<string, int>.Empty.Add(cluster.Nodes[Id(1)].Datacenter, 3));
        var shop = new KeyspaceSchema("shop", new SimpleStrategy(3)) { Consistency = KeyspaceConsistency.Global };
        cluster = Apply(Apply(cluster, new CreateKeyspace(shop, false)), new CreateTable(Table("shop", "carts"), false));

        Assert.Null(Next(Asked(cluster, "shop", named)));
    }

    /// <summary>The keyspace was created while the cluster had one node.</summary>
    [Fact]
    public void Missing_replicas_are_added_once_there_are_enough_nodes()
    {
        var settled = Settle(Cluster(1, 3));
        Assert.All(settled.Ring.Leaders!.Groups.Values, static roster => Assert.Equal(3, roster.In(roster.Present).Count()));
    }

    /// <summary>Such a keyspace is laid out by the tokens again after each change, which undoes whatever was planned for it.</summary>
    [Theory]
    [InlineData(3, 6, 3)]
    [InlineData(4, 8, 3)]
    [InlineData(4, 8, 5)]
    [InlineData(4, 5, 1)]
    public void A_keyspace_without_tables_causes_no_endless_changes(int before, int after, int copies)
    {
        var empty = new KeyspaceSchema("empty", new SimpleStrategy(copies)) { Consistency = KeyspaceConsistency.Global };

        var settled = Settle(Apply(Cluster(before, after), new CreateKeyspace(empty, false)));

        Assert.Equal(after, Loads(settled).Count);
    }

    private static ClusterMetadata Asked(ClusterMetadata cluster, string keyspace, ReplicationStrategy copies) => Apply(cluster, new AlterKeyspace(keyspace, false, copies, null, null));

    internal static TableSchema Table(string keyspace, string name) =>
        new(keyspace, name, Guid.Empty, new StorageId(1),
        [new ColumnSchema("k", ColumnKind.PartitionKey, CqlTypeParser.Parse("int"), 0, false, default)], TableOptions.Default);

    /// <summary>Applies planned changes until none is left.</summary>
    private static ClusterMetadata Settle(ClusterMetadata cluster)
    {
        for (var step = 0; step < 100; step++)
        {
            if (Next(cluster) is not { } change)
            {
                return cluster;
            }

            cluster = Apply(cluster, change);
            var open = cluster.Ring.Leaders!.Groups.Where(static one => !one.Value.IsAtRest).ToImmutableSortedDictionary(static one => one.Key, static one => one.Value.Wanted);
            cluster = Apply(cluster, new ConfirmRaftMembers(open));
        }

        Assert.Fail("it never comes to an end");
        return cluster;
    }

    private static ClusterMetadata Apply(ClusterMetadata cluster, MetadataChange change)
    {
        var outcome = MetadataTransition.Apply(cluster, change);
        Assert.True(outcome.Changed, outcome.Message);
        return outcome.Metadata;
    }

    private static SortedDictionary<NodeId, double> Loads(ClusterMetadata cluster)
    {
        var layout = cluster.Ring.Leaders!;
        var weights = layout.Weights();
        var loads = new SortedDictionary<NodeId, double>();
        foreach (var (group, roster) in layout.Groups)
        {
            foreach (var node in roster.In(roster.Present))
            {
                loads[node] = loads.GetValueOrDefault(node) + weights[group];
            }
        }

        return loads;
    }

    private static MembershipChange? Next(ClusterMetadata cluster) => RaftMembershipPlan.Next(cluster, static _ => true);

    /// <summary>Creates a cluster with a leader-based keyspace that dates from when it had <paramref name="first"/> nodes.</summary>
    private static ClusterMetadata Cluster(int first, int now)
    {
        var keyspace = new KeyspaceSchema("bank", new SimpleStrategy(3)) { Consistency = KeyspaceConsistency.Global };
        keyspace = keyspace with { Tables = keyspace.Tables.Add("accounts", new TableSchema("bank", "accounts", Guid.Empty, new StorageId(1), [], TableOptions.Default)) };
        var before = ClusterMetadata.Empty with { FormatLevel = MembershipChange.Since, Nodes = Nodes(first), Keyspaces = ClusterMetadata.Empty.Keyspaces.Add("bank", keyspace) };
        return before with { Nodes = Nodes(now), Ring = before.Ring with { Leaders = LeaderLayout.Of(before) } };
    }

    private static ImmutableSortedDictionary<NodeId, NodeInfo> Nodes(int count) =>
        TokenAllocation.Even([.. Enumerable.Range(1, count).Select(static number => TestNodes.Node(number))]).ToImmutableSortedDictionary(static node => node.Id, static node => node);

    private static NodeId Id(int number) => TestNodes.Node(number).Id;
}
