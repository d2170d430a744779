using Bunit;
using Coterie.Host.Admin;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Pages;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Tests.Cluster;

public sealed class ClusterPageTests : BunitContext
{
    private readonly FakeWatch _watch = new();
    private readonly FakeKeyLocator _locator = new();

    public ClusterPageTests()
    {
        Services.AddSingleton<IClusterWatch>(_watch);
        Services.AddSingleton<IKeyLocator>(_locator);
        Services.AddSingleton(TimeProvider.System);
        Services.AddSingleton(new Visitor(new ConsoleCluster([]) { NeedsLogin = true }));
        SetRendererInfo(new RendererInfo("Server", isInteractive: true));
    }

    [Fact]
    public void A_full_disk_is_named() => Assert.Equal(
        "The disk of node2 is full.",
        Show(FakeSnapshots.Of(FakeSnapshots.Answer(1), FakeSnapshots.Answer(2) with { Status = FakeSnapshots.Status(2) with { Disk = "full" } }, FakeSnapshots.Answer(3))).Find(".sentence").TextContent);

    [Fact]
    public void A_disk_that_is_running_low_is_marked_only_at_its_free_space()
    {
        var page = Show(WithNode2(FakeSnapshots.Status(2) with { Disk = DiskState.Low, FreeBytes = 3L << 30, DiskBytes = 40L << 30 }));

        Assert.Equal("All 3 nodes are up, and they all agree.", page.Find(".calm .sentence").TextContent);
        Assert.Equal("ready", page.Find("[data-node=node2] .state.up").TextContent);
        var free = page.Find("[data-node=node2] .warning[data-label=free]");
        Assert.Equal(["3 GiB", "running low"], free.Children.Select(static line => line.TextContent));
    }

    [Fact]
    public void Versions_are_shown_if_they_differ()
    {
        var page = Show(WithNode2(FakeSnapshots.Status(2) with { Version = "0.12.0" }));

        Assert.Equal(
            ["0.11.0 or older", "0.12.0", "0.11.0 or older"], page.FindAll("[data-label=version]").Select(static cell => cell.TextContent));
    }

    [Fact]
    public void A_node_that_does_not_answer_does_not_count_as_another_version()
    {
        var one = FakeSnapshots.Answer(1) with { Status = FakeSnapshots.Status(1) with { Version = "0.12.0" } };

        Assert.Empty(Show(FakeSnapshots.Of(one, FakeSnapshots.Silent(2))).FindAll("[data-label=version]"));
    }

    [Theory]
    [InlineData(true, "serving, no majority", "node1 is serving clients, without a majority.")]
    [InlineData(false, "not ready", "node1 is not ready for clients.")]
    public void A_node_without_a_majority_is_called_serving_if_it_takes_requests(bool takesRequests, string state, string sentence)
    {
        var page = Show(OnlyNode1(FakeSnapshots.Status(1, 3, 2, 3) with { Ready = false, TakesRequests = takesRequests }));

        Assert.Equal(state, page.Find("[data-node=node1] .state").TextContent);
        Assert.EndsWith($"as down. {sentence}", page.Find(".sentence").TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, true, "unknown while nodes do not answer")]
    [InlineData(true, false, "no comparison reported")]
    [InlineData(false, true, "one copy: nothing to compare")]
    public void A_table_without_pairs_of_replicas_says_why(bool isReplicated, bool areNodesSilent, string expected)
    {
        TableReport[] tables = [new("shop", "cart", []) { IsReplicated = isReplicated }];

        var page = Show(areNodesSilent
            ? OnlyNode1(FakeSnapshots.Status(1, 3, 2, 3) with { Tables = tables, Version = "0.12.0" })
            : WithNode2(FakeSnapshots.Status(2) with { Tables = tables }));

        Assert.Equal(expected, page.Find("#staleness [data-label=bound]").TextContent);
    }

    [Fact]
    public void A_leader_based_table_is_not_shown_as_waiting_for_a_comparison()
    {
        TableReport[] tables = [new("ledger", "entry", []) { IsReplicated = true, IsLeaderBased = true }];

        var page = Show(WithNode2(FakeSnapshots.Status(2) with { Tables = tables }));

        Assert.Equal("leader-based: kept in sync by a log", page.Find("#staleness [data-label=bound]").TextContent);
    }

    [Fact]
    public void Nodes_have_no_machines_unless_some_share_one() => Assert.Empty(Show(FakeSnapshots.Calm()).FindAll("[data-machine]"));

    [Fact]
    public void Nodes_that_share_a_machine_are_listed_under_it()
    {
        var peers = FakeSnapshots.Status(1).Nodes.Select(static (peer, i) => peer with { Machine = FakeSnapshots.Id((i % 2) + 1) }).ToList();
        var answers = Enumerable.Range(1, 3).Select(i => FakeSnapshots.Answer(i) with { Status = FakeSnapshots.Status(i) with { Nodes = peers } });

        var rows = Show(FakeSnapshots.Of([.. answers])).FindAll("table.figures [data-machine], table.figures [data-node]");

        Assert.Equal(
            ["127.0.0.1", "node1", "node3", "127.0.0.2", "node2"],
            rows.Select(static row => row.GetAttribute("data-machine") ?? row.GetAttribute("data-node")));
    }

    [Fact]
    public void A_sick_node_is_named_with_its_causes()
    {
        var sick = FakeSnapshots.Answer(2) with { Status = FakeSnapshots.Status(2) with { Sickness = ["wrong clock", "slow disk"] } };

        var page = Show(FakeSnapshots.Of(FakeSnapshots.Answer(1), sick, FakeSnapshots.Answer(3)));

        Assert.Equal("node2 is sick: wrong clock, slow disk.", page.Find(".stirred .sentence").TextContent);
        Assert.Equal("wrong clock, slow disk", page.Find("[data-node=node2] .state.waiting").TextContent);
    }

    [Fact]
    public void Three_healthy_nodes_are_drawn_with_their_ownership_and_views_of_each_other()
    {
        var page = Show(FakeSnapshots.Calm());

        Assert.Equal("All 3 nodes are up, and they all agree.", page.Find(".calm .sentence").TextContent);
        Assert.Equal(9, page.FindAll(".opinion.up").Count);
        Assert.Equal(["owner-0", "owner-1", "owner-2"], page.FindAll(".arc").Select(static arc => arc.ClassList[1]).Distinct().Order());
        Assert.Equal(["33.3 %", "33.3 %", "33.3 %"], page.FindAll(".ring-card tbody td:last-child").Select(static cell => cell.TextContent));
        Assert.Equal(
            ["ready", "1h 2min", "5 MiB", "–", "–"],
            page.FindAll("[data-node=node1] td").Take(5).Select(static cell => cell.TextContent.Trim()));
        Assert.All(page.FindAll("table"), static table => Assert.NotNull(table.QuerySelector("caption")));
    }

    [Fact]
    public async Task A_key_is_marked_on_the_ring_and_its_replicas_are_named()
    {
        var one = FakeSnapshots.Answer(1);
        one = one with { Status = one.Status! with { Tables = [new("coterie_check", "t", []), new("shop", "cart", [])] } };
        var page = Show(FakeSnapshots.Of(one, FakeSnapshots.Answer(2), FakeSnapshots.Answer(3)));
        Assert.Equal(["table", "customer", "year"], page.FindAll(".key-form label").Select(static label => label.TextContent));

        await page.InvokeAsync(() => page.Find("#key-0").Change("ann"));
        await page.InvokeAsync(() => page.Find("#key-1").Change("2030"));
        await page.InvokeAsync(() => page.Find(".key-form").Submit());

        Assert.Equal(["ann", "2030"], _locator.Asked);
        Assert.StartsWith(
            "The key hashes to the token 0, marked on the ring. Its 2 copies are on node3 and node1 (down)",
            page.Find("#key-place").TextContent.Trim(),
            StringComparison.Ordinal);

        // The ring starts at the top with the smallest token, so 0 is at the bottom.
        Assert.Equal("M110 189L110 218", page.Find(".key-mark").GetAttribute("d"));

        await page.InvokeAsync(() => page.Find("#key-table").Change("shop.none"));
        Assert.Empty(page.FindAll(".key-mark"));
        await page.InvokeAsync(() => page.Find(".key-form").Submit());
        Assert.Equal("There is no table shop.none.", page.Find("#key-problem").TextContent);
        await page.InvokeAsync(() => page.Find("#key-table").Change("shop.cart"));
        Assert.Empty(page.FindAll("#key-problem"));
    }

    [Fact]
    public async Task The_place_of_a_key_follows_the_cluster()
    {
        var one = FakeSnapshots.Answer(1);
        one = one with { Status = one.Status! with { Tables = [new("shop", "cart", [])] } };
        var page = Show(FakeSnapshots.Of(one, FakeSnapshots.Answer(2), FakeSnapshots.Answer(3)));
        await page.InvokeAsync(() => page.Find(".key-form").Submit());

        _locator.IsThirdUp = false;
        _watch.Publish(FakeSnapshots.Of(one, FakeSnapshots.Answer(2), FakeSnapshots.Silent(3)));

        page.WaitForAssertion(() => Assert.Contains("node3 (down)", page.Find("#key-place").TextContent, StringComparison.Ordinal));
    }

    [Fact]
    public void Nothing_is_said_of_backups_and_feeds_while_no_node_answers() =>
        Assert.Empty(Show(FakeSnapshots.Of(FakeSnapshots.Silent(1), FakeSnapshots.Silent(2))).FindAll("#backups-title, #feeds-title"));

    [Fact]
    public void Nodes_on_three_machines_have_one_admin_address_and_a_row_each()
    {
        var calm = FakeSnapshots.Calm();

        var page = Show(calm with { Answers = [.. calm.Answers.Select(static answer => answer with { Admin = "127.0.0.1:9180" })] });

        Assert.Equal(3, page.FindAll("[data-node]").Count);
    }

    [Fact]
    public void The_page_follows_a_node_that_dies_and_says_why_it_is_silent()
    {
        var page = Show(FakeSnapshots.Calm());
        _watch.Publish(FakeSnapshots.Of(FakeSnapshots.Answer(1, 3, 3), FakeSnapshots.Answer(2, 3, 3), FakeSnapshots.Silent(3)));

        page.WaitForAssertion(() => Assert.Equal("node3 does not answer. node1 and node2 see node3 as down.", page.Find(".stirred .sentence").TextContent));
        Assert.Equal(2, page.FindAll(".opinion.down").Count);
        Assert.Equal("does not answer", page.Find(".views .silent").TextContent);
        Assert.Equal("no node answers at the admin address 127.0.0.3:9180: Connection refused", page.Find("[data-node=node3] .problem").TextContent);
        Assert.All(page.FindAll(".arc.down"), static arc => Assert.Contains("owner-2", arc.ClassList));
        Assert.NotEmpty(page.FindAll(".arc.down"));
    }

    [Fact]
    public void The_page_reports_when_there_are_no_nodes_or_none_answers()
    {
        var page = Render<ClusterPage>();
        Assert.Equal("Asking the nodes…", page.Find("[role=status]").TextContent);

        _watch.Publish(new ClusterSnapshot(1, [], null, 0));
        page.WaitForAssertion(() => Assert.Equal("This console is not connected to any node.", page.Find(".sentence").TextContent));
        Assert.Empty(page.FindAll("table"));

        _watch.Publish(new ClusterSnapshot(2, [FakeSnapshots.Silent(1)], null, 0));
        page.WaitForAssertion(() => Assert.Equal("node1 does not answer.", page.Find(".sentence").TextContent));
        Assert.Empty(page.FindAll(".arc"));
    }

    [Fact]
    public void The_worst_of_ten_thousand_tables_are_listed_and_the_rest_counted()
    {
        var one = FakeSnapshots.Answer(1);
        var tables = Enumerable.Range(0, 10_000).Select(static i => new TableReport("k", $"t{i}", [])
        {
            Bounds = [new BoundReport(FakeSnapshots.Id(2), i == 77 ? null : i)],
        }).ToList();
        var page = Show(FakeSnapshots.Of(one with { Status = one.Status! with { Tables = tables } }, FakeSnapshots.Answer(2), FakeSnapshots.Answer(3)));

        Assert.Equal(15, page.FindAll("#staleness tbody tr").Count);
        Assert.Equal(("k.t77", "unknown"), (page.Find("#staleness tbody th").TextContent, page.Find("#staleness tbody td").TextContent));
        Assert.StartsWith("The 15 worst of 10,000 tables. In total, 1 has an unknown", page.Find("#staleness-more").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void Names_from_nodes_are_rendered_as_text_not_markup()
    {
        var one = FakeSnapshots.Answer(1, 1);
        var page = Show(FakeSnapshots.Of(one with { Status = one.Status! with { Cluster = "<img src=x>", Tables = [new TableReport("<b>", "t", [])] } }));
        Assert.Empty(page.FindAll("img, b"));
        Assert.Contains("“<img src=x>”", page.Find(".health").TextContent, StringComparison.Ordinal);
    }

    private static ClusterSnapshot WithNode2(StatusReport status) =>
        FakeSnapshots.Of(FakeSnapshots.Answer(1), FakeSnapshots.Answer(2) with { Status = status }, FakeSnapshots.Answer(3));

    private static ClusterSnapshot OnlyNode1(StatusReport status) =>
        FakeSnapshots.Of(FakeSnapshots.Answer(1) with { Status = status }, FakeSnapshots.Silent(2), FakeSnapshots.Silent(3));

    private IRenderedComponent<ClusterPage> Show(ClusterSnapshot moment)
    {
        var page = Render<ClusterPage>();
        _watch.Publish(moment);
        page.WaitForState(() => page.FindAll("[aria-busy]").Count == 0);
        return page;
    }
}
