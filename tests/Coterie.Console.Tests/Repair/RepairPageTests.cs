using Bunit;
using Coterie.Host.Admin;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Pages;
using Coterie.WebConsole.Repair;
using Coterie.WebConsole.Tests.Cluster;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Tests.Repair;

public sealed class RepairPageTests : BunitContext
{
    private readonly FakeTrees _trees = new();
    private readonly FakeRepairLab _lab = new();

    public RepairPageTests()
    {
        Services.AddSingleton<IReplicaTrees>(_trees);
        Services.AddSingleton(TimeProvider.System);
        Services.AddSingleton(new ConsoleCluster([]));
        Services.AddSingleton(new Visitor(new ConsoleCluster([])));
    }

    [Theory]
    [InlineData(1, "This cluster has 1 table, not counting system tables.", "How stale can the replicas be?")]
    [InlineData(1_200, "This cluster has 1,200 tables, not counting system tables.", "How stale can the replicas be? (first 1 listed)")]
    public void The_card_says_which_tables_it_counts_and_what_the_button_shows(int total, string sentence, string button)
    {
        var overview = new RepairOverview([], [new RepairTable("shop", "cart", 3, 12, null)], total, []);
        var card = Render<StandCard>(parameters => parameters.Add(static one => one.Overview, overview));
        Assert.Equal((sentence, button), (card.Find("#tables-said").TextContent, card.Find("#tables-shown").TextContent));

        card.Find("#tables-shown").Click();
        Assert.Equal("12s", card.Find("tbody td").TextContent.Trim());
    }

    [Fact]
    public void A_difference_is_traced_to_its_row_which_is_shown_before_and_after_repair()
    {
        var page = Open();
        page.Find("#table").Change("shop.cart");
        page.Find("form").Submit();
        Assert.StartsWith("The whole table: 1 of 4 parts differs.", page.Find("#seen").TextContent, StringComparison.Ordinal);
        Assert.Equal(2, page.FindAll(".tree .part.different.taken").Count);
        Assert.Equal(6, page.FindAll(".tree .part.equal").Count);

        page.Find("#down").Click();

        Assert.Equal([(null, null), ("00000002", "00000003")], _trees.Asked);
        Assert.Equal("true", page.Find("#down").GetAttribute("aria-disabled"));
        Assert.Equal(["node1: tea older", "node3: <i>coffee</i> newest"], Copies(page));

        page.Find("#repair").Click();

        Assert.Equal(1, _trees.Repairs);
        Assert.Equal(["node1: repaired was tea <i>coffee</i>", "node3: <i>coffee</i>"], Copies(page));
        Assert.Equal("The hashes match, so all 2,000 rows are the same on both.", page.Find("#seen").TextContent);
        Assert.StartsWith("Repaired in 0.5 s: 3 ranges compared", page.Find("#outcome").TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("shop", "Enter a table as keyspace.table.")]
    [InlineData("", "Enter a table as keyspace.table.")]
    [InlineData("led.t", "the keyspace led is leader-based")]
    public void A_refused_comparison_shows_its_reason_and_the_page_still_works(string table, string reason)
    {
        _trees.Problem = "the keyspace led is leader-based";
        var page = Open();
        page.Find("#table").Change(table);
        page.Find("form").Submit();
        Assert.Equal(reason, page.Find("#problem").TextContent);
        Assert.Empty(page.FindAll(".tree"));

        _trees.Problem = null;
        page.Find("#table").Change("shop.cart");
        page.Find("form").Submit();
        Assert.Empty(page.FindAll("#problem"));
        Assert.Equal(2, page.FindAll(".tree").Count);
    }

    [Fact]
    public void On_the_first_visit_Compare_starts_with_a_table_that_exists()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        _trees.Overview =
            _trees.Overview with { Tables = [new("a", "led", 0, null, null), new("coterie_check", "t", 3, 1, null), new("shop", "cart", 3, 1, null)] };
        Assert.Equal("shop.cart", Open().Find("#table").GetAttribute("value"));
    }

    [Fact]
    public void Compare_is_not_offered_until_some_table_has_trees()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        _trees.Overview = _trees.Overview with { Tables = [new("coterie_check", "ready", 0, null, null)], TablesTotal = 1 };
        var page = Open();
        Assert.Empty(page.FindAll("#compare"));
        Assert.Contains("“Try the trees” above creates one.", page.Find("#no-trees").TextContent, StringComparison.Ordinal);

        page.Find("#diverge-trees").Click();
        Assert.Equal("coterie_lab_repair.notes", page.Find("#table").GetAttribute("value"));
    }

    [Theory]
    [InlineData("#table")]
    [InlineData("#right")]
    [InlineData("#diverge-trees")]
    public void An_error_goes_when_its_cause_may_have_gone(string control)
    {
        Services.AddSingleton<IRepairLab>(_lab);
        _trees.Problem = "there is no keyspace shop";
        var page = Open();
        page.Find("form").Submit();
        Assert.Single(page.FindAll("#problem"));

        if (page.Find(control) is { TagName: "BUTTON" } button)
        {
            button.Click();
        }
        else
        {
            page.Find(control).Change("id2");
        }

        Assert.Empty(page.FindAll("#problem"));
    }

    [Fact]
    public void A_node_is_not_compared_with_itself()
    {
        var page = Open();
        page.Find("#table").Change("shop.cart");
        page.Find("#right").Change("id1");
        page.Find("form").Submit();
        Assert.Equal("Choose two different nodes.", page.Find("#problem").TextContent);
        Assert.Empty(_trees.Asked);
    }

    [Fact]
    public void Pending_hints_are_shown_live_and_a_down_node_is_named()
    {
        var page = Open();
        Assert.StartsWith("No hints are waiting", page.Find("#hints").TextContent, StringComparison.Ordinal);

        _trees.Overview = _trees.Overview with { Nodes = [_trees.Overview.Nodes[0], new("id3", "node3", false, false)], Hints = [new("node1", "node3", 2, 1_300, 4)] };

        page.WaitForAssertion(() => Assert.Equal("node1 keeps 2 hints (1,300 bytes) for node3.", page.Find("#hints").TextContent));
        Assert.Contains("away", page.Find(".nodes-line").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_any_node_the_page_says_so()
    {
        _trees.Overview = RepairOverview.Nothing;
        Assert.Equal("No node answers.", Open().Find("[role=alert]").TextContent);
    }

    [Fact]
    public void Divergence_cannot_be_injected_outside_a_lab()
    {
        Assert.Empty(Open().FindAll(".nets"));
    }

    [Fact]
    public void In_the_lab_a_difference_is_made_and_a_read_catches_it()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        var page = Open();

        page.Find("#diverge-read").Click();
        Assert.Equal("node3 alone was sent a write.", page.Find("#how").TextContent);
        Assert.Equal("They differ", page.Find("#caught-title").TextContent);
        Assert.Equal(["node1: tea older", "node3: <i>coffee</i> newest"], Copies(page));
        _trees.IsEqual = true;
        page.Find("#read").Click();

        Assert.Equal(["diverge ReadRepair", "read"], _lab.Asked);
        Assert.Equal("They are equal again", page.Find("#caught-title").TextContent);
        Assert.StartsWith("The answer is coffee. The replicas disagreed: node1 had missed a write.",
            page.Find("#caught").TextContent, StringComparison.Ordinal);
        Assert.Equal(["node1: repaired was tea <i>coffee</i>", "node3: <i>coffee</i>"], Copies(page));
    }

    [Fact]
    public void The_labs_row_is_found_with_the_trees_shown_once_and_repaired()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        var page = Open();
        page.Find("#diverge-trees").Click();
        page.Find("#compare-lab").Click();
        Assert.StartsWith("The whole table: 1 of 4 parts differs.", page.Find("#seen").TextContent, StringComparison.Ordinal);
        page.Find("#down").Click();
        Assert.Single(page.FindAll(".copies"));
        Assert.Empty(page.FindAll("#rows"));
        page.Find("#repair").Click();

        Assert.Equal(1, _trees.Repairs);
        Assert.StartsWith("Repaired in 0.5 s: 3 ranges compared", page.Find("#outcome").TextContent, StringComparison.Ordinal);
        Assert.Contains("The trees led to the row", page.Find("#caught").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_killed_node_can_only_be_started()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        var page = Open();
        page.Find("#diverge-hints").Click();
        Assert.Empty(page.FindAll("#read"));
        page.Find("#start").Click();
        Assert.Equal(["diverge Hints", "start"], _lab.Asked);
    }

    [Fact]
    public void While_a_difference_is_being_made_the_page_says_so_and_takes_no_second_press()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        var ready = new TaskCompletionSource();
        _lab.Before = ready.Task;
        var page = Open();
        Assert.Equal("", page.Find("#making").TextContent);
        page.Find("#diverge-trees").Click();
        Assert.StartsWith("Working", page.Find("#making").TextContent, StringComparison.Ordinal);
        page.Find("#diverge-read").Click();
        ready.SetResult();
        page.WaitForAssertion(() => Assert.Equal("", page.Find("#making").TextContent));
        Assert.Equal(["diverge Trees"], _lab.Asked);
    }

    [Fact]
    public void A_replicated_table_whose_other_replicas_are_down_is_not_described_as_a_single_copy()
    {
        TableReport[] tables = [new("shop", "cart", []) { IsReplicated = true }];
        _trees.Overview = RepairOverviews.Of([], [FakeSnapshots.Status(1, 3, 2, 3) with { Tables = tables }]);

        var page = Open();
        page.Find("#tables-shown").Click();

        Assert.Equal("unknown while nodes do not answer", page.Find(".stand tbody td").TextContent.Trim());
        Assert.Equal("Replicas cannot be compared until more nodes answer.", page.Find("#no-trees").TextContent);
    }

    [Fact]
    public void A_refusal_of_the_lab_is_shown()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        _lab.Refusal = "Another action is still running.";
        var page = Open();
        page.Find("#diverge-trees").Click();
        Assert.Equal(_lab.Refusal, page.Find("#diverge-trees + .alert").TextContent);
    }

    [Fact]
    public void A_failed_start_is_shown_beside_its_button()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        var page = Open();
        page.Find("#diverge-hints").Click();
        _lab.Refusal = "That could not be done: the disk is full.";

        page.Find("#start").Click();

        Assert.Equal(_lab.Refusal, Assert.Single(page.FindAll(".alert")).TextContent);
        Assert.Single(page.FindAll(".caught .alert"));
    }

    [Fact]
    public void A_failed_repair_leaves_no_earlier_success_and_no_row_that_could_not_be_read_again()
    {
        var page = Open();
        page.Find("form").Submit();
        page.Find("#down").Click();
        page.Find("#repair").Click();
        (_trees.RepairProblem, _trees.Problem) = ("The repair failed: id3 is down.", "id3 does not answer");

        page.Find("#repair").Click();

        Assert.Equal("The repair failed: node3 is down.", page.Find("#steps + .alert").TextContent);
        Assert.Equal("", page.Find("#seen").TextContent);
        Assert.Empty(page.FindAll("#outcome, .tree, .copies"));

        (_trees.RepairProblem, _trees.Problem) = (null, null);
        page.Find("#repair").Click();
        Assert.Empty(page.FindAll(".alert"));
        Assert.Equal(2, page.FindAll(".tree").Count);
    }

    [Fact]
    public void A_result_names_what_was_compared_after_the_form_has_changed()
    {
        var page = Open();
        page.Find("form").Submit();

        page.Find("#table").Change("other.table");
        page.Find("#right").Change("id2");

        Assert.StartsWith("shop.cart on node1 and node3, last compared at ", page.Find("#as-of").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void Until_the_nodes_have_been_asked_the_page_says_nothing_about_them()
    {
        var asked = new TaskCompletionSource();
        _trees.BeforeOverview = asked.Task;
        var page = Open();
        Assert.Empty(page.FindAll(".alert, #no-trees"));

        asked.SetResult();
        page.WaitForAssertion(() => Assert.Equal("No hints are waiting.", page.Find("#hints").TextContent));
    }

    [Fact]
    public void A_replica_that_does_not_answer_is_named_and_nothing_is_said_about_its_hints_or_its_row()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        var page = Open();
        page.Find("#diverge-read").Click();

        _trees.Problem = "id1 does not answer";
        _trees.Overview = _trees.Overview with { Nodes = [new("id1", "node1", false, false), .. _trees.Overview.Nodes.Skip(1)] };

        page.WaitForAssertion(() => Assert.Equal("node1 is away", page.Find("#caught-title").TextContent));
        Assert.Equal("No hints are waiting on the nodes that answer.", page.Find("#hints").TextContent);
        Assert.Empty(page.FindAll(".copies"));
    }

    [Fact]
    public void A_page_that_did_not_see_the_repair_does_not_claim_to_know_what_did_it()
    {
        Services.AddSingleton<IRepairLab>(_lab);
        Open().Find("#diverge-read").Click();
        _trees.IsEqual = true;

        Assert.EndsWith("unless a read came first.", Render<RepairPage>().Find("#caught").TextContent, StringComparison.Ordinal);
    }

    /// <summary>Each replica's name, followed by its values and their marks.</summary>
    private static IEnumerable<string> Copies(IRenderedComponent<RepairPage> page) => page.FindAll(".copy").Select(static copy =>
        $"{copy.QuerySelector("b")!.TextContent}: "
        + string.Join(' ', copy.QuerySelectorAll(".chip, del, .value").Select(static part => part.TextContent)));

    /// <summary>Renders the page. Register all services first, since the renderer accepts none afterwards.</summary>
    private IRenderedComponent<RepairPage> Open()
    {
        SetRendererInfo(new RendererInfo("Server", isInteractive: true));
        return Render<RepairPage>();
    }
}
