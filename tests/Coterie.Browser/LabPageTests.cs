using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>End-to-end tests of the lab page. Those that need an unused lab start their own cluster.</summary>
[Collection(FaultyConsole.Shared)]
public sealed class LabPageTests(FaultyConsole shared)
{
    /// <summary>
    /// A script that waits until the timeline shades a finished pause in writes, between the last fault's mark and a second after the script
    /// began. The mark is set when the fault is requested, and a busy node may take seconds to carry it out.
    /// </summary>
    private const string GroundAtFaultEnds = """
        (svg, patience) => new Promise((done, failed) => {
          const end = performance.now() + patience;
          let delay;
          const look = () => {
            const at = [...svg.querySelector(".fault").getAttribute("d").matchAll(/M([\d.]+) /g)].map(m => Number(m[1])).at(-1);
            delay ??= 600 - at;
            const grounds = [...svg.querySelectorAll(".ground")].map(ground => ground.getAttribute("d")).join("");
            const found = [...grounds.matchAll(/M([\d.]+) \d+V0H([\d.]+)V/g)]
              .some(m => Number(m[1]) < at + delay + 10 && Number(m[2]) > at && Number(m[2]) < 599);
            if (found) return done();
            if (performance.now() > end) return failed(new Error(`the fault is at ${at}, the grounds are ${grounds}`));
            requestAnimationFrame(look);
          };
          look();
        })
        """;

    /// <summary>Finds the cells of the fault table that are visible only after scrolling.</summary>
    private const string CostsOutOfSight = """
        () => [...document.querySelectorAll(".faults tbody td:not(:first-child, :last-child)")]
          .filter(cell => cell.getBoundingClientRect().right > cell.closest(".scroll").getBoundingClientRect().right + 0.5)
          .map(cell => cell.textContent)
        """;

    [Theory]
    [InlineData("Pause", "paused", "Resume")]
    public async Task Losing_the_leader_pauses_leader_based_writes_but_not_leaderless_ones(string take, string taken, string bringBack)
    {
        await using var page = await OpenWritingAsync(shared);
        await Expect(page.Page.Locator(".stream.r .gap.counting")).ToHaveCountAsync(0);

        // The pause in writes may end between two page updates, so look for it in the timeline, which keeps showing it.
        var leader = await TakeLeaderAsync(page, take, taken, bringBack);
        await Expect(State(page, leader)).ToHaveTextAsync(taken);
        await page.Page.Locator(".stream.r .bars").EvaluateAsync(GroundAtFaultEnds, ConsoleInBrowser.TimeoutMs);
        await ExpectProgressAsync(page, "w");
        await ExpectProgressAsync(page, "c");
        await Expect(Button(page, take == "Pause" ? "Cut off" : "Pause", leader)).ToBeDisabledAsync();
        await Expect(LastAway(page)).ToHaveTextAsync("ongoing");
        Assert.NotEqual(leader, await LeaderAsync(page));
        await PageChecks.AreRightAsync(page, $"lab-{taken.Replace(' ', '-')}");

        await PressAsync(page, Button(page, bringBack, leader));
        await Expect(State(page, leader)).ToHaveTextAsync("up");
        await Expect(LastAway(page)).Not.ToHaveTextAsync("ongoing");
        await StopAndFindAllAsync(page);
    }

    [Fact]
    [Long]
    public Task Cutting_off_the_leader_pauses_only_leader_based_writes() =>
        Losing_the_leader_pauses_leader_based_writes_but_not_leaderless_ones("Cut off", "cut off", "Join");

    [Fact]
    [Long]
    public async Task By_keyboard_the_leader_is_killed_then_the_majority_and_both_come_back()
    {
        await using var page = await OpenWritingAsync(shared);
        var leader = await TakeLeaderAsync(page, "Kill", "killed", "Start again");
        await Expect(State(page, leader)).ToHaveTextAsync("dead");
        await Expect(page.Page.Locator("#announced")).ToHaveTextAsync($"{leader} was killed.");
        await Expect(Button(page, "Start again", leader)).ToBeFocusedAsync();
        await Expect(Button(page, "Pause", leader)).ToBeDisabledAsync();
        var next = await LeaderAsync(page);
        await ExpectProgressAsync(page, "r");
        await ExpectProgressAsync(page, "w");
        await ExpectProgressAsync(page, "c");

        await PressAsync(page, Button(page, "Kill", next));
        await Expect(page.Page.Locator(".sentence")).ToContainTextAsync("There is no majority");
        await Expect(page.Page.Locator(".node.alone .state")).ToHaveTextAsync("up, but sees no majority");
        await Expect(page.Page.Locator(".stream .gap.counting")).ToHaveCountAsync(3);
        await page.PictureAsync("lab-no-majority-laptop-light");

        await PressAsync(page, Button(page, "Start again", leader));
        await Expect(page.Page.Locator(".stream .gap.counting")).ToHaveCountAsync(0);
        await ExpectProgressAsync(page, "r");
        await ExpectProgressAsync(page, "w");
        await ExpectProgressAsync(page, "c");
        await PressAsync(page, Button(page, "Start again", next));
        await Expect(State(page, next)).ToHaveTextAsync("up");

        await StopAndFindAllAsync(page);
        foreach (var width in PageChecks.Widths)
        {
            await using var other = await shared.Console.OpenAsync("lab", width);
            await PageChecks.AreRightInBothThemesAsync(other, "lab-done", width);
            Assert.Empty(await other.Page.EvaluateAsync<string[]>(CostsOutOfSight));
        }
    }

    [Fact]
    [Long]
    public async Task The_page_looks_right_when_idle_and_while_a_node_is_down_or_sick()
    {
        await using var own = new FaultyConsole();
        await own.InitializeAsync();
        foreach (var width in PageChecks.Widths)
        {
            await using var idle = await own.Console.OpenAsync("lab", width);
            await PageChecks.AreRightInBothThemesAsync(idle, "lab-idle", width);
        }

        await using var page = await OpenWritingAsync(own);
        await Button(page, "Pause", "node3").ClickAsync();
        await Expect(State(page, "node3")).ToHaveTextAsync("paused");
        foreach (var width in PageChecks.Widths)
        {
            await using var live = await own.Console.OpenAsync("lab", width);
            await Expect(State(live, "node3")).ToHaveTextAsync("paused");
            await PageChecks.AreRightInBothThemesAsync(live, "lab-live", width);
            await CauseAndEffectFitOnOneScreenAsync(live, width);
        }

        await Button(page, "Resume", "node3").ClickAsync();
        await Expect(State(page, "node3")).ToHaveTextAsync("up");

        await using var cluster = await own.Console.OpenAsync("cluster");
        await using var phone = await own.Console.OpenAsync("lab", ConsoleInBrowser.PhoneWidth);
        foreach (var (inject, cause, undo) in new[] { ("Wrong clock", "wrong clock", "Fix clock"), ("Slow disk", "slow disk", "Fix disk") })
        {
            await Button(page, inject, "node2").ClickAsync();
            await Expect(State(page, "node2")).ToHaveTextAsync(cause);

            // These come from the node's own status, so they show that the fault has reached the node.
            await Expect(page.Page.Locator("[data-node=node2] .sickness")).ToContainTextAsync(cause);
            await Expect(cluster.Page.Locator(".figures [data-node=node2] .state")).ToContainTextAsync(cause);
            await cluster.PictureAsync("cluster-sick");
            await ExpectProgressAsync(page, "w");
            await ExpectProgressAsync(page, "r");
            await page.PictureAsync($"lab-{cause.Replace(' ', '-')}");
            await PageChecks.AreRightAsync(phone, "lab-sick-phone");

            await Button(page, undo, "node2").ClickAsync();
            await Expect(State(page, "node2")).ToHaveTextAsync("up");
            await Expect(LastAway(page)).Not.ToHaveTextAsync("ongoing");
        }

        await StopAndFindAllAsync(page);
    }

    [Fact]
    [Long]
    public async Task The_first_request_does_not_report_running_nodes_as_starting()
    {
        await using var own = new FaultyConsole();
        await own.InitializeAsync();
        await using var page = await own.Console.OpenAsync("cluster");
        await Expect(page.Page.Locator(".opinion.up")).ToHaveCountAsync(9);

        var states = await page.Page.EvaluateAsync<string[]>("async () => (await (await fetch('api/lab')).json()).nodes.map(node => node.state)");

        Assert.Contains("Up", states);
    }

    /// <summary>
    /// Asserts that the nodes are above the timelines and both fit in 720 pixels (800 on a phone). On a laptop they and the legend must be
    /// visible without scrolling.
    /// </summary>
    private static async Task CauseAndEffectFitOnOneScreenAsync(ConsolePage page, int width)
    {
        var nodes = (await page.Page.Locator(".nodes").BoundingBoxAsync())!;
        var streams = (await page.Page.Locator(".streams").BoundingBoxAsync())!;
        Assert.InRange(nodes.Y + nodes.Height, 0, streams.Y);
        Assert.InRange(streams.Y + streams.Height - nodes.Y, 0, width == ConsoleInBrowser.PhoneWidth ? 800 : 720);
        if (width == ConsoleInBrowser.LaptopWidth)
        {
            await Expect(page.Page.Locator(".lab-legend")).ToBeInViewportAsync(new() { Ratio = 1 });
        }
    }

    private static ILocator Button(ConsolePage page, string word, string node) => page.Page.GetByRole(AriaRole.Button, new() { Name = $"{word} {node}", Exact = true });

    private static ILocator State(ConsolePage page, string node) => page.Page.Locator($"[data-node={node}] .state");

    private static ILocator LastAway(ConsolePage page) => page.Page.Locator(".faults tbody tr:first-child td:last-child");

    /// <summary>
    /// Takes the leader down by keyboard and returns its name. A new Raft group transfers leadership once, to balance the leaders. If the chosen node
    /// turns out to have just lost leadership, brings it back and tries again.
    /// </summary>
    private static async Task<string> TakeLeaderAsync(ConsolePage page, string take, string taken, string bringBack)
    {
        // After 300 writes (six seconds) the leadership transfer is usually done. Until then the page may show the previous leader.
        await Expect(page.Page.Locator(".stream.r dd").First).ToHaveTextAsync(new Regex("^([3-9][0-9]{2}|[0-9]+,[0-9]{3})$"));
        for (var tries = 0; tries < 5; tries++)
        {
            var leader = await LeaderAsync(page);
            await PressAsync(page, Button(page, take, leader));
            var fault = page.Page.Locator(".faults tbody th").First;
            await Expect(fault).ToHaveTextAsync(new Regex($"^{leader} {taken}(, led)?$"));
            if ((await fault.InnerTextAsync()).EndsWith(", led", StringComparison.Ordinal))
            {
                return leader;
            }

            await PressAsync(page, Button(page, bringBack, leader));
            await Expect(State(page, leader)).ToHaveTextAsync("up");
        }

        throw new InvalidOperationException("the leadership never stays where it is");
    }

    private static async Task PressAsync(ConsolePage page, ILocator button)
    {
        await button.FocusAsync();
        await page.Page.Keyboard.PressAsync("Enter");
    }

    private static async Task<string> LeaderAsync(ConsolePage page)
    {
        var leader = page.Page.Locator(".node", new() { Has = page.Page.Locator(".leads") });
        await Expect(leader).ToHaveCountAsync(1);
        return (await leader.GetAttributeAsync("data-node"))!;
    }

    /// <summary>Waits until a stream has acknowledged more writes than it has so far.</summary>
    private static async Task ExpectProgressAsync(ConsolePage page, string stream)
    {
        var taken = page.Page.Locator($".stream.{stream} dd").First;
        await Expect(taken).Not.ToHaveTextAsync(await taken.InnerTextAsync());
    }

    private static async Task StopAndFindAllAsync(ConsolePage page)
    {
        await page.Page.Locator("#writes").ClickAsync();
        await Expect(page.Page.Locator(".sentence")).ToContainTextAsync("acknowledged writes are there");
        await Expect(page.Page.GetByText("every acknowledged write is there")).ToHaveCountAsync(3);
        await Expect(page.Page.Locator("#writes")).ToHaveTextAsync("Start again");
    }

    /// <summary>Opens the lab page and starts the writes by keyboard.</summary>
    private static async Task<ConsolePage> OpenWritingAsync(FaultyConsole console)
    {
        var page = await console.OpenAsync("lab");
        await PressAsync(page, page.Page.Locator("#writes"));

        // Check the whole card, so that a failure shows why the writes could not start.
        await Expect(page.Page.Locator(".now")).ToContainTextAsync("Stop the writes");
        await ExpectProgressAsync(page, "w");
        await ExpectProgressAsync(page, "c");
        await ExpectProgressAsync(page, "r");
        return page;
    }
}
