using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;

namespace Coterie.Host.Tests.Findings;

public sealed class AvailabilityTests
{
    [Fact]
    public void A_healthy_cluster_needs_no_sentence() => Assert.Empty(Sentences(new FakeCluster()));

    [Fact]
    public void Two_copies_get_the_advice_that_one_failure_stops_QUORUM()
    {
        Assert.Equal("only-two-copies", Assert.Single(new FakeCluster(2).Survey.Advice()).Kind);
        Assert.Empty(new FakeCluster(3).Survey.Advice());
    }

    [Fact]
    public void With_one_of_three_nodes_down_both_levels_work() =>
        Assert.Equal(["In shop, writes and reads still work at ONE and QUORUM"], Sentences(new FakeCluster().Kill(2)));

    [Fact]
    public void No_level_is_said_to_work_in_a_keyspace_with_lost_rows() => Assert.Empty(Sentences(
        new FakeCluster().Kill(2).ChangeAll(static report => report with { Losses = [new(HasNoCopy: true, ["id3"], ["shop.cart"])] })));

    [Fact]
    public void The_last_node_serves_ONE_but_no_leader_based_writes()
    {
        var cluster = new FakeCluster().Kill(2, 3);
        var layout = cluster.Placement!.Layouts[0] with { Keyspaces = ["shop", "bank", "logs"] };
        cluster.Placement = cluster.Placement with { Layouts = [layout], LeaderBased = ["bank"] };

        Assert.Equal(
            ["In bank, reads still work at ONE, and writes fail", "In logs and shop, writes and reads still work at ONE"],
            Sentences(cluster));
    }

    [Fact]
    public void Members_with_empty_disks_make_no_majority_for_leader_based_writes()
    {
        var cluster = new FakeCluster().Change(2, Emptied).Change(3, Emptied);
        cluster.Placement = cluster.Placement! with { LeaderBased = ["shop"] };

        Assert.Equal(["In shop, reads still work at ONE, and writes fail"], Sentences(cluster));

        static StatusReport Emptied(StatusReport report) => report with { Incomplete = 1 };
    }

    [Fact]
    public void A_moving_range_needs_an_old_and_a_new_replica_at_ONE()
    {
        var cluster = new FakeCluster().Kill(2, 3);
        LayoutReport moving = new(["shop"], "QUORUM", [FakeCluster.Quorum(3, 1, 1, 2, 3) with { ExtraForOne = 1 }]);
        cluster.Placement = cluster.Placement! with { Layouts = [moving] };

        Assert.Equal(["In shop, writes and reads fail"], Sentences(cluster));
    }

    [Fact]
    public void A_last_node_that_is_starting_serves_nothing() => Assert.Equal(
        ["In shop, writes and reads fail"],
        Sentences(new FakeCluster().Kill(2, 3).Change(1, static report => report with { Serving = false })));

    [Fact]
    public void Keys_without_a_live_replica_are_counted() => Assert.Equal(
        ["In shop, writes and reads still work at ONE for 80 % of the keys"], Sentences(new FakeCluster(5).Kill(1, 2, 3)));

    [Fact]
    public void A_full_disk_stops_only_writes() => Assert.Equal(
        ["In shop, reads still work at ONE and QUORUM, and writes still work at ONE"],
        Sentences(new FakeCluster().Kill(2).Change(3, static report => report with { Disk = "full" })));

    [Fact]
    public void After_the_loss_of_a_region_the_other_keeps_its_local_quorum()
    {
        var cluster = new FakeCluster(6).Kill(4, 5, 6);
        LayoutReport[] layouts =
        [
            new(["shop"], "QUORUM", [FakeCluster.Quorum(4, 1, 1, 2, 3, 4, 5, 6)]),
            new(["shop"], "LOCAL_QUORUM in east", [FakeCluster.Quorum(2, 1, 1, 2, 3)]),
            new(["shop"], "LOCAL_QUORUM in west", [FakeCluster.Quorum(2, 1, 4, 5, 6)]),
        ];
        cluster.Placement = cluster.Placement! with { Layouts = layouts };

        Assert.Equal(["In shop, writes and reads still work at ONE and LOCAL_QUORUM in east"], Sentences(cluster));
    }

    private static string[] Sentences(FakeCluster cluster) => [.. KeyspaceAvailability.Describe(cluster.Survey)];
}
