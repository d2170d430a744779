using Bunit;
using Coterie.Tools.Lab;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Lab;
using Coterie.WebConsole.Pages;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Tests.Lab;

public sealed class LabPageTests : BunitContext
{
    private readonly FakeLabService _service = new();

    public LabPageTests()
    {
        Services.AddSingleton<ILabService>(_service);
        Services.AddSingleton(TimeProvider.System);
        Services.AddSingleton(new Visitor(new ConsoleCluster([])));
    }

    [Fact]
    public void A_node_is_killed_and_paused_by_its_buttons_and_each_is_announced()
    {
        var page = Render<LabPage>();

        Button(page, "node2", 0).Click();
        Assert.Equal("node2 was killed.", page.Find("#announced").TextContent);
        Button(page, "node3", 1).Click();
        Assert.Equal("node3 is paused.", page.Find("#announced").TextContent);

        Assert.Equal(["Kill node2", "Pause node3"], _service.Asked);
    }

    [Theory]
    [InlineData(LabNodeState.SlowDisk, 3, "slow disk", "FixDisk")]
    [InlineData(LabNodeState.WrongClock, 4, "wrong clock", "FixClock")]
    public void A_sick_node_is_named_and_can_only_be_killed_or_fixed(LabNodeState state, int button, string cause, string fix)
    {
        _service.Snapshot = Labs.With(LabPhase.Writing, state, 3, new LabFaultReport("node2", $"given a {cause}", true, 9, null, 21, 21));
        var page = Render<LabPage>();

        Assert.Equal($"node2 has a {cause}. node3 leads. Both keyspaces keep taking writes.", page.Find(".sentence").TextContent);
        Assert.Equal([0, button], Enumerable.Range(0, 5).Where(i => !IsOff(Button(page, "node2", i))));
        Button(page, "node2", button).Click();
        Button(page, "node1", button).Click();

        Assert.Equal([$"{fix} node2", $"{state} node1"], _service.Asked);
    }

    [Fact]
    public void A_dead_node_can_only_be_started()
    {
        _service.Snapshot = Labs.With(LabPhase.Writing, LabNodeState.Dead, 3, null);
        var page = Render<LabPage>();

        Assert.Equal("Start again node2", Button(page, "node2", 0).TextContent);
        Assert.True(IsOff(Button(page, "node2", 1)));
        Button(page, "node2", 1).Click();
        Button(page, "node2", 0).Click();

        Assert.Equal(["Start node2"], _service.Asked);
    }

    [Fact]
    public void A_stalled_stream_has_a_red_counter_and_a_red_timeline_background()
    {
        _service.Snapshot = Labs.With(LabPhase.Writing, LabNodeState.Dead, 0, new LabFaultReport("node2", "killed", true, 9, null, 21, 1_000, ConditionalGapMs: 23), 1_000);
        var page = Render<LabPage>();

        Assert.Equal("1,000 ms", page.Find(".stream.r .gap.bad.counting .gap-length").TextContent);
        Assert.NotEqual("", page.Find(".stream.r .ground.bad").GetAttribute("d"));
        Assert.NotEqual("", page.Find(".stream.r .refused").GetAttribute("d"));
        Assert.Equal("21 ms", page.Find(".stream.w .gap.good .gap-length").TextContent);
        Assert.Equal(["", ""], page.FindAll(".stream.w .ground").Select(static ground => ground.GetAttribute("d")));
        Assert.Equal("23 ms without a write when node2 was killed", page.Find(".stream.c .gap").TextContent);
        Assert.Equal("node2 killed, led", page.Find(".faults th[scope=row]").TextContent);
    }

    [Theory]
    [InlineData(199, "good")]
    [InlineData(200, "warn")]
    [InlineData(999, "warn")]
    [InlineData(999.6, "bad")]
    [InlineData(14_800, "bad")]
    public void A_pause_has_the_colour_of_its_length_in_the_number_the_timeline_the_table_and_the_legend(double milliseconds, string colour)
    {
        var lab = Labs.With(LabPhase.Writing, LabNodeState.Dead, 3, new LabFaultReport("node2", "killed", true, 1, null, 21, milliseconds));
        var isDrawn = colour != "good";
        _service.Snapshot = lab with { Seconds = 20, LeaderBased = lab.LeaderBased with { Gaps = isDrawn ? [new LabGap(1, 1 + (milliseconds / 1000))] : [] } };
        var page = Render<LabPage>();

        Assert.Equal(["gap", colour], page.Find(".stream.r .gap").ClassList);
        Assert.Equal(page.Find(".stream.r .gap-length").TextContent, page.FindAll(".stream.r dd")[^1].TextContent);
        Assert.Equal(colour, page.FindAll(".faults tbody td")[2].ClassName);
        Assert.Equal(isDrawn ? [$"ground {colour}"] : [], page.FindAll(".stream.r .ground:not([d=''])").Select(static ground => ground.ClassName));
        Assert.Equal(
            ["pause of 200 ms or more", "pause of 1 s or more"],
            page.FindAll(".lab-legend .warn, .lab-legend .bad").Select(static mark => mark.ParentElement!.TextContent));
    }

    [Theory]
    [InlineData(LabPhase.Writing)]
    [InlineData(LabPhase.Done)]
    public void An_outage_spanning_two_faults_counts_once_in_the_table_and_the_headline_figure(LabPhase phase)
    {
        _service.Snapshot = Labs.With(phase, LabNodeState.Dead, 0, null) with
        {
            Faults =
            [
                new LabFaultReport("node2", "killed", true, 1, null, 21, 14_800, ConditionalGapMs: 900),
                new LabFaultReport("node1", "killed", false, 5, null, 22, 0, LeaderBasedInOutage: true, ConditionalInOutage: true),
            ],
        };
        var page = Render<LabPage>();

        Assert.Equal(
            ["node1 killed", "22 ms", "in the outage before", "in the outage before"],
            page.FindAll(".faults tbody tr:first-child th, .faults tbody tr:first-child td")
            .Skip(1).Take(4).Select(static cell => cell.TextContent));
        Assert.Equal("14.8 s without a write when node2 was killed", page.Find(".stream.r .gap").TextContent);
        Assert.Equal("22 ms without a write when node1 was killed", page.Find(".stream.w .gap").TextContent);
        Assert.Equal("900 ms without a write when node2 was killed", page.Find(".stream.c .gap").TextContent);
    }

    [Fact]
    public void A_pause_that_began_before_a_kill_is_not_shown_as_its_cost_and_the_page_warns()
    {
        var fault = new LabFaultReport("node2", "killed", true, 27, null, 0, 900, LeaderlessStalledMs: 22_000);
        _service.Snapshot = Labs.With(LabPhase.Writing, LabNodeState.Dead, 3, fault) with { Warning = "This machine is overloaded." };
        var page = Render<LabPage>();

        Assert.Equal("This machine is overloaded.", page.Find(".overload").TextContent);
        Assert.Equal(
            "node2 was killed. Writes had already paused for 22.0 s, which is not charged to this fault.",
            page.Find(".sentence").TextContent);
        Assert.Equal("22.0 s without a write before node2 was killed", page.Find(".stream.w .gap").TextContent);
        Assert.Equal(
            ["already paused for 22.0 s", "900 ms"], page.FindAll(".faults tbody td").Skip(1).Take(2).Select(static td => td.TextContent));
    }

    [Fact]
    public async Task The_cart_runs_by_its_button_and_the_page_counts_the_lost_items()
    {
        _service.Snapshot = Labs.Calm() with { Cart = new CartReport("node1", "node3", [], null) };
        Assert.True(IsOff(Render<LabPage>().Find("#run-cart")));

        var end = new CartItems(["sugar"], ["coffee", "sugar"]);
        var cart = new CartReport("node1", "node3", [new CartStage(CartAction.Heal, null, [], end, end)], new CartItems(["coffee"], []));
        _service.Snapshot = Labs.Calm() with { Cart = cart };
        var page = Render<LabPage>();
        await page.InvokeAsync(() => page.Find("#run-cart").Click());

        Assert.Equal(["cart"], _service.Asked);
        Assert.Equal(
            ["The ordinary table lost 1 item: coffee.", "The add-wins table lost 0 items."],
            page.FindAll(".cart-result span").Select(static one => one.TextContent));
        Assert.Equal(["sugar", "coffee lost", "coffee", "sugar"], page.FindAll(".cart-item").Select(static one => one.TextContent));
    }

    [Fact]
    public void The_headline_figure_does_not_shrink_when_the_run_ends()
    {
        var fault = new LabFaultReport("node2", "killed", true, 1, null, 21, 240);
        _service.Snapshot = Labs.With(LabPhase.Writing, LabNodeState.Dead, 0, fault, 14_800);
        Assert.Equal("14.8 s without a write, and counting", Render<LabPage>().Find(".stream.r .gap").TextContent);

        _service.Snapshot = Labs.With(LabPhase.Done, LabNodeState.Dead, 0, fault, 14_800);
        Assert.Equal("14.8 s without a write until the end", Render<LabPage>().Find(".stream.r .gap").TextContent);
    }

    [Fact]
    public void A_fault_superseded_by_the_next_one_shows_no_duration()
    {
        var killed = new LabFaultReport("node2", "killed", false, 1, 7.7, 21, 21);
        _service.Snapshot = Labs.Calm() with { Faults = [killed, killed with { Next = "killed" }, killed with { What = "paused", Next = "killed" }, killed with { To = null }] };

        Assert.Equal(["ongoing", "then killed", "killed again", "6.7 s"], Render<LabPage>().FindAll(".faults tbody td:last-child").Select(static cell => cell.TextContent));
    }

    [Fact]
    public void The_page_updates_without_user_input()
    {
        var page = Render<LabPage>();
        Assert.Equal("node2 leads. Both keyspaces take every write.", page.Find(".sentence").TextContent);

        _service.Snapshot = Labs.With(LabPhase.Writing, LabNodeState.Paused, 3, null);

        page.WaitForAssertion(() => Assert.Equal("paused", page.Find("[data-node=node2] .state").TextContent));
    }

    [Fact]
    public async Task The_writes_begin_with_the_chosen_workload_and_a_refusal_is_shown()
    {
        _service.Snapshot = Labs.Calm(LabPhase.Idle);
        _service.Refusal = "The writes cannot start: no node is running.";
        var page = Render<LabPage>();

        // This runs on the page's dispatcher, so that no render comes between finding an element and using it.
        await page.InvokeAsync(() => page.Find("#workload").Change("Carts"));
        await page.InvokeAsync(() => page.Find("#writes").Click());

        page.WaitForAssertion(() => Assert.Equal(_service.Refusal, page.Find("[role=alert]").TextContent));
        Assert.Equal(["start Carts"], _service.Asked);
        Assert.Equal("", page.Find("#announced").TextContent);
    }

    [Theory]
    [InlineData("#writes")]
    [InlineData("#run-cart")]
    [InlineData("[data-node=node2] button:first-child")]
    [InlineData("[data-node=node2] button:last-child")]
    public async Task A_double_click_gives_one_command(string button)
    {
        var page = Render<LabPage>();

        await page.InvokeAsync(() => page.Find(button).ClickAsync(new MouseEventArgs { Detail = 1 }));
        await page.InvokeAsync(() => page.Find(button).ClickAsync(new MouseEventArgs { Detail = 2 }));

        Assert.Single(_service.Asked);
    }

    [Fact]
    public void A_check_shows_its_progress_and_no_run_can_be_started_meanwhile()
    {
        var lab = Labs.Calm(LabPhase.Checking);
        var stream = lab.Leaderless with { Checked = new LabProgress(100, 500) };
        _service.Snapshot = lab with { Leaderless = stream, LeaderBased = stream, Conditional = stream };
        var page = Render<LabPage>();

        page.Find("#writes").Click();

        Assert.Equal("300 of 1,500 reads", page.Find(".check span").TextContent);
        Assert.Empty(_service.Asked);
    }

    [Fact]
    public void A_refusal_is_shown_at_its_node_until_the_next_command()
    {
        _service.Refusal = "node2 is already dead.";
        var page = Render<LabPage>();

        Button(page, "node2", 0).Click();
        Assert.Equal("node2", Assert.Single(page.FindAll(".alert")).ParentElement!.GetAttribute("data-node"));

        _service.Refusal = null;
        page.Find("#run-cart").Click();
        Assert.Empty(page.FindAll(".alert"));
    }

    [Fact]
    public void Keyspaces_are_not_said_to_take_every_write_while_some_fail()
    {
        var lab = Labs.Calm();
        lab = lab with { Leaderless = lab.Leaderless with { Bars = [20, 20], RedBars = [0, 3] } };

        Assert.Equal("node2 leads. Both keyspaces keep taking writes.", LabSentence.Of(lab));
    }

    private static bool IsOff(AngleSharp.Dom.IElement button) => button.GetAttribute("aria-disabled") == "true";

    private static AngleSharp.Dom.IElement Button(IRenderedComponent<LabPage> page, string node, int which) => page.FindAll($"[data-node={node}] button")[which];
}
