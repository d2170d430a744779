using Coterie.Host.Admin;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Metrics;

namespace Coterie.WebConsole.Tests.Cluster;

public sealed class ClusterViewTests
{
    [Fact]
    public void Three_nodes_that_see_each_other_are_reported_healthy()
    {
        var report = ClusterView.Of(FakeSnapshots.Calm());

        Assert.True(report.Calm);
        Assert.Equal("All 3 nodes are up, and they all agree.", report.Sentence);
        Assert.All(report.Views, static view => Assert.All(view.Of, static opinion => Assert.Equal(Opinion.Up, opinion)));
        Assert.All(report.Nodes, static node => Assert.Equal(1.0 / 3, node.Ownership!.Value, 9));
        Assert.Equal(["127.0.0.1:9042", "127.0.0.2:9042", "127.0.0.3:9042"], report.Nodes.Select(static node => node.CqlAddress));
    }

    [Fact]
    public void A_node_that_is_dead_is_silent_in_its_row_and_down_in_its_column_and_keeps_its_place()
    {
        var report = ClusterView.Of(FakeSnapshots.Of(FakeSnapshots.Answer(1, 3, 2), FakeSnapshots.Silent(2), FakeSnapshots.Answer(3)));

        Assert.False(report.Calm);
        Assert.Equal("node2 does not answer. node1 sees node2 as down.", report.Sentence);
        Assert.Equal([Opinion.Up, Opinion.Down, Opinion.Up], report.Views[0].Of);
        Assert.Equal([Opinion.Silent, Opinion.Silent, Opinion.Silent], report.Views[1].Of);
        Assert.Equal([Opinion.Up, Opinion.Up, Opinion.Up], report.Views[2].Of);
        var dead = report.Nodes[1];
        Assert.Equal((FakeSnapshots.Id(2), "127.0.0.2:9042", null, null), (dead.Id, dead.CqlAddress, dead.LoadBytes, dead.RequestsPerSecond));
        Assert.NotNull(dead.Ownership);
    }

    [Fact]
    public void The_summary_covers_no_responding_nodes_and_no_nodes_at_all()
    {
        Assert.Equal("No node answers.", ClusterView.Of(new ClusterSnapshot(1, [FakeSnapshots.Silent(1), FakeSnapshots.Silent(2)], null, 0)).Sentence);
        var nothing = ClusterView.Of(new ClusterSnapshot(1, [], null, 0));
        Assert.Equal(("This console is not connected to any node.", false), (nothing.Sentence, nothing.Calm));
    }

    [Fact]
    public void A_peer_that_a_node_does_not_know_is_shown_as_unknown()
    {
        var report = ClusterView.Of(FakeSnapshots.Of(FakeSnapshots.Answer(1, 2), FakeSnapshots.Answer(2, 3), FakeSnapshots.Answer(3, 3)));
        Assert.Equal([Opinion.Up, Opinion.Up, Opinion.Unknown], report.Views[0].Of);
        Assert.Equal("Some nodes do not know about each other.", report.Sentence);
    }

    [Fact]
    public void Joining_and_leaving_nodes_are_reported_with_their_progress()
    {
        var report = ClusterView.Of(FakeSnapshots.Of(Moving(1, 0), Moving(2, 3), Moving(3, 4)));

        Assert.Equal("node3 is joining. node1 is leaving.", report.Sentence);
        Assert.Equal("1 node is joining and 1 node is leaving: step 1 of 2, copying data to the new replicas; 7 of 12 tables and groups of replicas are ready", report.Moving);
        Assert.EndsWith(
            "10 of 12 tables and groups of replicas are ready, the rest is up to 127.0.0.3:9042",
            ClusterView.Of(FakeSnapshots.Of(Moving(1, 0), Moving(2, 6), Moving(3, 4))).Moving,
            StringComparison.Ordinal);
        Assert.Null(ClusterView.Of(FakeSnapshots.Calm()).Moving);

        static NodeAnswer Moving(int number, int ready) => FakeSnapshots.Answer(number) with
        {
            Status = FakeSnapshots.Status(number) with
            {
                Ready = number != 3,
                Moving = new MovingReport("Filling", number == 1 ? 0 : 6, ready),
                Nodes = [FakeSnapshots.Peer(1, true) with { Membership = Membership.Leaving }, FakeSnapshots.Peer(2, true), FakeSnapshots.Peer(3, true) with { Membership = Membership.Joining }],
            },
        };
    }

    [Theory]
    [InlineData(false, "work that needs 127.0.0.3:9042 is waiting until it is back or removed")]
    [InlineData(true, "ranges will start moving in a moment")]
    public void The_node_that_blocks_a_range_move_is_named_unless_it_was_removed(bool isRemoved, string expected)
    {
        var report = ClusterView.Of(FakeSnapshots.Of(Waiting(1), Waiting(2), FakeSnapshots.Silent(3)));
        Assert.Equal(expected, report.Moving);

        NodeAnswer Waiting(int number) => FakeSnapshots.Answer(number) with
        {
            Status = FakeSnapshots.Status(number) with
            {
                Moving = new MovingReport("None", 0, 0),
                Nodes = [FakeSnapshots.Peer(1, true), FakeSnapshots.Peer(2, true), FakeSnapshots.Peer(3, false) with { Removed = isRemoved }],
            },
        };
    }

    [Fact]
    public void Hints_are_added_up_for_each_target()
    {
        var one = FakeSnapshots.Answer(1, 3, 3);
        var two = FakeSnapshots.Answer(2, 3, 3);
        var report = ClusterView.Of(FakeSnapshots.Of(Keeping(one, new HintsReport(10, 2_000, 5)), Keeping(two, new HintsReport(4, 500, 30)), FakeSnapshots.Silent(3)));

        var hint = Assert.Single(report.Hints);
        Assert.Equal(("node3", 14L, 2_500L, 30.0), (hint.For, hint.Count, hint.Bytes, hint.OldestSeconds));
        Assert.Equal(["node1", "node2"], hint.At);

        static NodeAnswer Keeping(NodeAnswer answer, HintsReport hints) => answer with
        {
            Status = answer.Status! with { Nodes = [FakeSnapshots.Peer(1, true), FakeSnapshots.Peer(2, true), FakeSnapshots.Peer(3, false, hints)] },
        };
    }

    [Fact]
    public void Tables_are_ranked_by_their_bounds()
    {
        var one = With(FakeSnapshots.Answer(1), Table("a", (2, 5), (3, 90)), Table("b", (2, 7)), Table("none"));
        var two = With(FakeSnapshots.Answer(2), Table("a", (1, 6)), Table("b", (3, null)));

        var report = ClusterView.Of(FakeSnapshots.Of(one, two, FakeSnapshots.Answer(3)));

        Assert.Equal([("b", null), ("a", 90), ("none", null)], report.Tables.Select(static table => (table.Table, table.SecondsStale)));
        Assert.Equal(
            ["node2 unknown, node1 7s", "node1 1min 30s, node2 6s"],
            report.Tables.SelectMany(static table => table.Regions).Select(static region => region.DescribeNodes()));
        Assert.Equal((3, 1), (report.TablesTotal, report.TablesUnknown));

        static TableReport Table(string name, params (int Peer, double? Seconds)[] bounds) =>
            new("k", name, []) { Bounds = [.. bounds.Select(static one => new BoundReport(FakeSnapshots.Id(one.Peer), one.Seconds))] };
    }

    [Fact]
    public void A_failed_comparison_shows_node_names_instead_of_ids()
    {
        var one = With(FakeSnapshots.Answer(1), new TableReport("k", "a", [new PairReport(FakeSnapshots.Id(3), $"{FakeSnapshots.Id(3)} is down")]));
        Assert.Equal("node1 could not compare with node3: node3 is down", ClusterView.Of(FakeSnapshots.Of(one, FakeSnapshots.Answer(2), FakeSnapshots.Answer(3))).Tables[0].Failure);
    }

    [Fact]
    public void The_worst_thousand_of_ten_thousand_tables_are_listed()
    {
        var tables = Enumerable.Range(0, 10_000)
            .Select(i => new TableReport("k", $"t{i}", []) { Bounds = [new(FakeSnapshots.Id(2), i)] }).ToArray();
        var report = ClusterView.Of(FakeSnapshots.Of(With(FakeSnapshots.Answer(1), tables), FakeSnapshots.Answer(2), FakeSnapshots.Answer(3)));
        Assert.Equal((10_000, ClusterView.TablesMax, "t9999"), (report.TablesTotal, report.Tables.Count, report.Tables[0].Table));
    }

    [Fact]
    public void A_leader_with_a_stale_term_is_not_counted()
    {
        var report = ClusterView.Of(FakeSnapshots.Of(Leading(1, 4), Leading(2, 5), FakeSnapshots.Answer(3)));
        Assert.Equal([0, 1, 0], report.Nodes.Select(static node => node.GroupsLed));
        Assert.Equal((1, 1), (report.Groups, report.GroupsLed));

        static NodeAnswer Leading(int number, long term)
        {
            var answer = FakeSnapshots.Answer(number);
            return answer with { Status = answer.Status! with { Groups = [new GroupReport("g", [], "Leader", answer.Status.Node, term, 1, 1, 1, 1)] } };
        }
    }

    [Fact]
    public void Rates_and_latencies_cover_the_interval_between_polls()
    {
        var before = FakeSnapshots.Answer(1, 1) with { At = TimeSpan.FromSeconds(8), Metrics = Metrics(100, 10, 10) };
        var report = ClusterView.Of(FakeSnapshots.Of(FakeSnapshots.Answer(1, 1) with { Metrics = Metrics(150, 10, 30), Before = before }));

        var node = Assert.Single(report.Nodes);
        Assert.Equal(25, node.RequestsPerSecond);
        Assert.Equal(10, node.Reads!.PerSecond);

        // All twenty reads took between one and two milliseconds.
        Assert.Equal(1.5, node.Reads.P50Ms!.Value, 6);
        Assert.Equal(1.99, node.Reads.P99Ms!.Value, 6);
        Assert.Null(node.Writes);

        var restarted = ClusterView.Of(FakeSnapshots.Of(FakeSnapshots.Answer(1, 1) with { Metrics = Metrics(5, 0, 0), Before = before }));
        Assert.Equal((null, null), (restarted.Nodes[0].RequestsPerSecond, restarted.Nodes[0].Reads));
    }

    private static MetricSet Metrics(int requests, int within1, int within2) => MetricsParser.Parse($$"""
        # TYPE coterie_cql_requests_total counter
        coterie_cql_requests_total {{requests}}
        # TYPE coterie_cql_request_seconds histogram
        coterie_cql_request_seconds_bucket{kind="read",le="0.001"} {{within1}}
        coterie_cql_request_seconds_bucket{kind="read",le="0.002"} {{within2}}
        coterie_cql_request_seconds_bucket{kind="read",le="+Inf"} {{within2}}
        coterie_cql_request_seconds_sum{kind="read"} 1
        coterie_cql_request_seconds_count{kind="read"} {{within2}}
        """);

    private static NodeAnswer With(NodeAnswer answer, params TableReport[] tables) => answer with { Status = answer.Status! with { Tables = tables } };
}
