using Coterie.Cli.Cql;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using static Coterie.Cli.Tests.Status.TestViews;

namespace Coterie.Cli.Tests.Status;

public sealed class StatusTablesTests
{
    private static readonly string[] Names = ["a", "b", "c"];

    [Fact]
    public void Disagreements_between_nodes_are_spelled_out()
    {
        var lines = Lines(200, View("a", epoch: 5), View("b", epoch: 5, down: "c"), View("c", epoch: 4));
        Assert.Equal(["up", "up", "1 up, 1 down"], lines[3..6].Select(static line => line.Split('|')[5].Trim()));
        Assert.Equal(
            ["c:9042 is seen as down by b:9042", "c:9042 lacks the latest changes to the schema or the members: it has applied 4 of 5"],
            lines[7..]);
    }

    [Fact]
    public void The_state_names_a_sickness_or_refused_writes()
    {
        var (a, b) = (View("a", epoch: 1), View("b", epoch: 1));
        var lines = Lines(
            200,
            a with { Report = a.Report! with { Ready = false, Sickness = ["slow disk"] } },
            b with { Report = b.Report! with { Sickness = [], FloorsAhead = 2 } });
        Assert.Contains("| slow disk ", lines[3], StringComparison.Ordinal);
        Assert.Contains("| refuses writes ", lines[4], StringComparison.Ordinal);
    }

    [Fact]
    public void A_narrow_window_leaves_out_the_last_columns()
    {
        Assert.Contains("| id", Lines(200, View("a", epoch: 1))[1], StringComparison.Ordinal);
        Assert.EndsWith("| uptime |", Lines(73, View("a", epoch: 1))[1], StringComparison.Ordinal);
        Assert.EndsWith("| others see it |", Lines(50, View("a", epoch: 1))[1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_lags_or_does_not_answer_is_not_up_to_date()
    {
        var group = new GroupView("g", ["a", "b", "c", "d"], "b", Term: 2, Committed: 900, [700, 900, null, 898]);
        Assert.Equal(["g", "b", "a (200 log entries behind)\nc (no answer)\nd", "2 of 4"], GroupTable.Row(group));
    }

    [Fact]
    public void Named_members_are_listed_by_their_short_names_with_their_addresses()
    {
        var lines = Lines(200, Displaced(Named(View("b", epoch: 1))), Named(View("a", epoch: 1)));
        Assert.Matches(@"^\| db-a .*\| a:9042 +\| a ", lines[3]);
        Assert.Matches(@"^\| db-b .*\| none +\| b ", lines[4]);
    }

    [Fact]
    public void Nodes_are_grouped_by_machine_only_if_some_share_one()
    {
        Assert.StartsWith("| node ", Lines(200, On("a", "a"), On("b", "b"))[1], StringComparison.Ordinal);
        Assert.Equal(
            ["db-a db-a", "db-a db-c", "db-b db-b"],
            Lines(200, On("b", "b"), On("c", "a"), On("a", "a"))[3..6]
                .Select(static line => string.Join(' ', line.Split('|', StringSplitOptions.TrimEntries)[1..3])));

        static NodeView On(string id, string machine) =>
            Named(View(id, epoch: 1) with { Node = Peer(id, up: true) with { Machine = machine } });
    }

    [Fact]
    public void Versions_are_shown_only_if_they_differ()
    {
        var upgraded = Changed("a", static report => report with { Version = "0.12.0", FreeBytes = 3L << 30 });

        Assert.DoesNotContain("version", Lines(200, upgraded, Down("b"))[1], StringComparison.Ordinal);
        Assert.Matches(@"0\.12\.0 .* 3 GiB .*\n.*0\.11\.0 or older", string.Join('\n', Lines(200, upgraded, View("b", epoch: 1))));
    }

    [Fact]
    public void A_node_without_a_majority_is_counted_as_serving()
    {
        var alone = Changed("a", static report => report with { Ready = false, TakesRequests = true });
        var starting = Changed("b", static report => report with { Ready = false });

        Assert.Equal("1 of 2 nodes serving, without a majority", StatusText.CountNodes([alone, starting]));
        Assert.Equal("1 of 2 nodes ready, and 1 serving without a majority", StatusText.CountNodes([alone, View("b", epoch: 1)]));
        Assert.Contains("serving, no majority", Lines(200, alone)[3], StringComparison.Ordinal);
    }

    [Fact]
    public void Healthy_Raft_groups_take_one_line()
    {
        GroupView healthy = new("g", ["a", "b"], "b", 1, 300, [290, 300]), behind = healthy with { Applied = [5, 300] };

        Assert.Equal(["g", "b", "a (recovering lost data)", "1 of 2"], GroupTable.Row(healthy with { Recovering = ["a"] }));
        Assert.Equal("Raft groups of leader-based keyspaces: 2 of 2 healthy, led by b", GroupTable.Summary([healthy, healthy]));
        Assert.Contains(
            ": 1 of 3 healthy", GroupTable.Summary([healthy, behind, healthy with { Leader = null }]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.12.0", true, false, "unknown while nodes do not answer")]
    [InlineData("0.12.0", true, true, "leader-based: kept in sync by a log")]
    [InlineData("0.12.0", false, false, "one copy: nothing to compare")]
    [InlineData(null, false, false, "unknown while nodes do not answer")]
    public void The_last_node_says_why_it_compares_no_pair_of_a_table(string? version, bool isReplicated, bool isLeaderBased, string reason)
    {
        TableReport table = new("shop", "cart", []) { IsReplicated = isReplicated, IsLeaderBased = isLeaderBased };
        var last = Changed("a", report => report with { Version = version, Tables = [table] });

        Assert.Equal(reason, Assert.Single(TableStaleness.Of([last], static node => node.Label)).WhyNoPairs);
    }

    private static NodeView Changed(string id, Func<StatusReport, StatusReport> change) =>
        new(Peer(id, up: true), change(View(id, epoch: 1).Report!));

    private static NodeView Named(NodeView view) =>
        view with { Node = view.Node with { Name = $"db-{view.Node.Id}.db.shop:7000", ShortName = $"db-{view.Node.Id}" } };

    private static NodeView Displaced(NodeView view) => new(view.Node with { PeerAddress = "0.0.0.0:1", CqlAddress = "0.0.0.0:1" }, null);

    private static string[] Lines(int width, params NodeView[] views)
    {
        using var output = new StringWriter();
        var console = ResultTable.CreateConsole(terminal: false, output);
        console.Profile.Width = width;
        NodeTable.Write(console, views);
        return output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private static NodeView View(string id, long epoch, string? down = null) =>
        new(Peer(id, up: true), new StatusReport("c", "1", epoch, id, 1, Ready: true, 5, 0,
            [.. Names.Select(name => Peer(name, name != down))]));
}
