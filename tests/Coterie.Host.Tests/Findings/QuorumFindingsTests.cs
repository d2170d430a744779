using Coterie.Host.Admin;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Host.Tests.Findings;

public sealed class QuorumFindingsTests
{
    private const string NoChanges = "Changes of the schema, the roles and the members fail";

    [Fact]
    public void A_healthy_cluster_has_no_findings_even_if_a_node_is_too_busy_to_report()
    {
        Assert.Empty(new FakeCluster().Headlines);
        Assert.Empty(new FakeCluster().Silence(2).Headlines);
    }

    [Fact]
    public void One_dead_node_is_a_warning_that_names_the_keyspaces_at_risk()
    {
        var finding = Assert.Single(new FakeCluster().Kill(2).Survey.Findings());

        Assert.Equal("Requests at ALL fail, and one more failure would stop QUORUM for shop: node2 is down", finding.Headline);
        Assert.Equal((false, "docs/guide/troubleshooting.md#node-down"), (finding.Outage, finding.Guide));
        Assert.Matches("^Start node2 again.*`coterie replace 10.0.0.2:9042 .*`coterie remove 10.0.0.2:9042`.$", finding.Next);
    }

    [Fact]
    public void The_last_node_alone_names_the_outage_and_the_command()
    {
        var cluster = new FakeCluster().Kill(2, 3).ChangePeer(3, static peer => peer with { PeerAddress = "0.0.0.0:1" });

        Assert.Equal(
            ["Writes and reads at QUORUM to shop fail: node2 and node3 are down", $"{NoChanges}: node2 and node3 are down"],
            cluster.Headlines);
        Assert.True(cluster.Survey.Findings()[0].Outage);
        Assert.Matches(
            "^Start node2 and node3 again.*last address of node3.*cut off node1.*`coterie take-over 10.0.0.2:9042 10.0.0.3:9042`.$",
            cluster.Survey.Findings()[0].Next);
    }

    [Fact]
    public void With_more_nodes_than_copies_only_a_share_of_the_keys_is_lost() => Assert.Equal(
        ["Writes and reads at QUORUM to shop fail for 40 % of the keys: node1 and node2 are down"],
        new FakeCluster(5).Kill(1, 2).Headlines);

    [Fact]
    public void Keys_without_a_live_replica_fail_at_every_level()
    {
        var cluster = new FakeCluster().Kill(2);
        LayoutReport oneCopy = new(["logs"], "QUORUM", [FakeCluster.Quorum(1, 0.75, 1), FakeCluster.Quorum(1, 0.25, 2)]);
        cluster.Placement = cluster.Placement! with { Layouts = [oneCopy] };

        Assert.Equal(["Writes and reads at every level to logs fail for 25 % of the keys: node2 is down"], cluster.Headlines);
    }

    [Fact]
    public void A_full_disk_costs_the_quorum_of_writes_and_lost_data_that_of_reads()
    {
        Assert.Equal(
            "Writes at QUORUM to shop fail: node2 is down, and node3 has a full disk",
            new FakeCluster().Kill(2).Change(3, static report => report with { Disk = "full" }).Headlines[0]);
        Assert.Equal(
            "Reads at QUORUM to shop can fail: node2 is down, and node3 is recovering lost data",
            new FakeCluster().Kill(2).Change(3, static report => report with { Incomplete = 2 }).Headlines[0]);
    }

    [Fact]
    public void Too_few_nodes_for_the_replication_factor_are_an_outage() => Assert.Equal(
        ["Writes and reads at QUORUM to shop fail: a quorum needs 2 replicas, and there is only 1"], new FakeCluster(1).Headlines);

    [Fact]
    public void A_partition_is_judged_from_its_larger_side() => Assert.EndsWith(
        ": node1 is cut off from the other nodes",
        Assert.Single(new FakeCluster().Cut(1, 2).Cut(1, 3).Headlines),
        StringComparison.Ordinal);

    [Fact]
    public void A_removed_node_is_not_missed() =>
        Assert.Empty(new FakeCluster(4).Kill(4).ChangePeer(4, static peer => peer with { Removed = true }).Headlines);

    [Fact]
    public void A_contact_node_of_an_earlier_version_still_shows_who_is_down()
    {
        Assert.Equal(
            ["Requests at ALL fail, and those at QUORUM may: node2 is down"], new FakeCluster { Placement = null }.Kill(2).Headlines);
        var outage = Assert.Single(new FakeCluster { Placement = null }.Kill(2, 3).Survey.Findings());
        Assert.Equal((true, "Requests at QUORUM probably fail: node2 and node3 are down"), (outage.Outage, outage.Headline));
    }

    [Fact]
    public void Without_an_answer_or_a_member_that_is_the_only_finding()
    {
        Assert.Equal(["Requests probably fail: no node answers at its admin address"], new FakeCluster().Kill(1, 2, 3).Headlines);
        Assert.Equal(
            ["Clients cannot connect: the node is not a member of a cluster yet: it waits for a"],
            new FakeCluster(1).Change(1, static report => report with { Nodes = [], JoinObstacle = "it waits for a" }).Headlines);
    }

    [Fact]
    public void A_lost_majority_is_named_with_the_command_unless_nodes_are_only_down_or_starting()
    {
        var lost = RecoveryReport.None with { Groups = 1, Emptied = ["id3", "id2"], StoppedTables = ["bank.accounts"] };
        var finding = Assert.Single(new FakeCluster { Recovery = lost }.Survey.Findings());

        Assert.Equal(
            "Writes and QUORUM reads of bank.accounts fail: 1 Raft group can elect no leader, "
                + "since node2 and node3 started with an empty disk",
            finding.Headline);
        Assert.EndsWith("surviving copies: `coterie take-over`.", finding.Next, StringComparison.Ordinal);
        Assert.Matches(
            "^Start node3 again",
            new FakeCluster { Recovery = lost with { Emptied = ["id2"], Silent = ["id3"] } }.Survey.Findings()[0].Next);
        Assert.All(
            [lost with { Groups = 0 }, lost with { Starting = ["id1"] }, lost with { Emptied = [], Silent = ["id2", "id3"] }],
            static harmless => Assert.Empty(new FakeCluster { Recovery = harmless }.Headlines));
    }

    [Fact]
    public void Lost_Raft_groups_come_first_and_no_finding_advises_waiting()
    {
        var findings = new FakeCluster { Recovery = RecoveryReport.None with { Groups = 1, Emptied = ["id2", "id3"] } }
            .ChangeAll(static report => report with { Incomplete = report.Node == "id1" ? 0 : 1 }).Survey.Findings();

        Assert.Equal(["majority-lost", "quorum-lost", "node-incomplete", "node-incomplete"], findings.Select(static one => one.Kind));
        Assert.All(findings.Skip(1), static finding => Assert.Matches("^First mend the Raft groups", finding.Next));
    }

    [Fact]
    public void Lost_votes_alone_need_no_command() => Assert.Matches(
        "^This ends a minute after",
        new FakeCluster { Recovery = RecoveryReport.None with { LacksVoters = true, Emptied = ["id2", "id3"] } }.Survey.Findings()[0].Next);

    [Fact]
    public void A_dead_node_names_the_level_that_is_at_risk()
    {
        var cluster = new FakeCluster(6).Kill(4);
        LayoutReport everywhere = new(["shop"], "QUORUM", [FakeCluster.Quorum(4, 1, 1, 2, 3, 4, 5, 6)]);
        LayoutReport local = new(["shop"], "LOCAL_QUORUM in dc2", [FakeCluster.Quorum(2, 1, 4, 5, 6)]);
        cluster.Placement = cluster.Placement! with { Layouts = [everywhere, local] };

        Assert.Matches("would stop LOCAL_QUORUM in dc2 for shop: node4 is down$", Assert.Single(cluster.Headlines));
    }

    [Fact]
    public void A_long_list_of_keyspaces_ends_with_a_count()
    {
        var cluster = new FakeCluster().Kill(2, 3);
        var layout = cluster.Placement!.Layouts[0] with { Keyspaces = [.. "abcdefg".Select(static name => $"{name}")] };
        cluster.Placement = cluster.Placement with { Layouts = new List<LayoutReport> { layout } };

        Assert.StartsWith("Writes and reads at QUORUM to a, b, c, d and 3 more fail", cluster.Headlines[0], StringComparison.Ordinal);
    }
}
