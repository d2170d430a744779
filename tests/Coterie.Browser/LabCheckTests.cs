using System.Text.RegularExpressions;
using Coterie.Processes.Fixtures;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the check for lost writes that ends a run of the lab.</summary>
[Collection(FaultyConsole.Shared)]
public sealed class LabCheckTests(FaultyConsole console)
{
    private const string AllThere = "acknowledged writes are there";

    /// <summary>A script that records the progress that the page shows, however briefly.</summary>
    private const string RecordProgress = """
        () => new MutationObserver(() => window.shown = document.querySelector(".now .check:has(progress)")?.textContent ?? window.shown)
          .observe(document.body, { subtree: true, childList: true, characterData: true })
        """;

    private const string Tables = """
        async () => (await (await fetch("api/schema")).text()).match(/page_plain_\d+/g) ?? []
        """;

    [Fact]
    public async Task A_double_click_on_Stop_checks_the_writes_and_starts_no_new_run()
    {
        await using var page = await OpenWritingAsync();
        await page.Page.EvaluateAsync(RecordProgress);
        await page.Page.Locator("#writes").HoverAsync();

        // The worst case: the check ends between the two clicks, and the button has become "Start again".
        await ClickAsync(page, count: 1);
        await Expect(page.Page.Locator(".sentence")).ToContainTextAsync(AllThere);
        await ClickAsync(page, count: 2);

        // The lab carries out commands in order, so the second click has had its effect once this one has.
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Pause node3" }).ClickAsync();
        await Expect(page.Page.Locator("[data-node=node3] .state")).ToHaveTextAsync("paused");
        Assert.Contains(AllThere, await page.Page.Locator(".sentence").InnerTextAsync(), StringComparison.Ordinal);
        await page.ActAsync("node3", "resume");
        Assert.NotNull(await page.Page.EvaluateAsync<string?>("window.shown"));
        await NoTableStaysAsync(page);
    }

    [Fact]
    public async Task A_check_that_could_not_read_during_a_cut_is_repeated_after_it()
    {
        await using var page = await OpenWritingAsync();
        await page.Page.EvaluateAsync(RecordProgress);
        await page.ActAsync("node2", "cutoff");
        await page.ActAsync("node3", "cutoff");

        await page.Page.Locator("#writes").PressAsync("Enter");

        await Expect(page.Page.Locator(".sentence")).ToContainTextAsync(new Regex("[1-9][0-9,]* could not be read"));
        await Expect(page.Page.Locator("#writes")).ToBeFocusedAsync();
        await page.ActAsync("node2", "join");
        await page.ActAsync("node3", "join");
        await Expect(page.Page.Locator(".node.up")).ToHaveCountAsync(3);
        await Expect(page.Page.Locator(".node .leads")).ToHaveCountAsync(1);
        Assert.DoesNotContain("ongoing", await page.Page.Locator(".faults").InnerTextAsync(), StringComparison.Ordinal);
        Assert.Matches("[0-9,]+ of [0-9,]+ reads", await page.Page.EvaluateAsync<string>("window.shown"));
        await PageChecks.AreRightAsync(page, "lab-unread-laptop");
        await page.Page.SetViewportSizeAsync(ConsoleInBrowser.PhoneWidth, 900);
        await PageChecks.AreRightAsync(page, "lab-unread-phone");

        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Check again" }).PressAsync("Enter");

        await Expect(page.Page.Locator(".sentence")).ToContainTextAsync(AllThere);
        await Expect(page.Page.Locator("#writes")).ToBeFocusedAsync();
        await NoTableStaysAsync(page);
    }

    private static async Task ClickAsync(ConsolePage page, int count)
    {
        await page.Page.Mouse.DownAsync(new() { ClickCount = count });
        await page.Page.Mouse.UpAsync(new() { ClickCount = count });
    }

    /// <summary>The node that the console asks may learn of the drop a moment after the one that carried it out.</summary>
    private static Task NoTableStaysAsync(ConsolePage page) => Until.TrueAsync(
        "the run's tables are dropped", async () => (await page.Page.EvaluateAsync<string[]>(Tables)).Length == 0);

    private async Task<ConsolePage> OpenWritingAsync()
    {
        var page = await console.OpenAsync("lab");
        await page.Page.GetByRole(AriaRole.Button, new() { NameRegex = new Regex("^Start (the writes|again)$") }).ClickAsync();
        await Expect(page.Page.Locator(".now")).ToContainTextAsync("Stop the writes");
        foreach (var acknowledged in await page.Page.Locator(".stream .counts div:first-child dd").AllAsync())
        {
            await Expect(acknowledged).Not.ToHaveTextAsync("0");
        }

        return page;
    }
}
