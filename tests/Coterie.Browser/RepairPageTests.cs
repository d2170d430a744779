using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>End-to-end tests of the repair page, which makes replicas diverge and repairs them.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class RepairPageTests(ConsoleInBrowser console)
{
    private const string Tea = "tea";
    private const string Coffee = "coffee";

    [Fact]
    public async Task A_difference_is_traced_to_its_row_by_keyboard_and_repaired()
    {
        await using var page = await OpenAsync(ConsoleInBrowser.LaptopWidth, ColorScheme.Light);
        await DivergeAsync(page, "#diverge-trees");
        await CompareUntilCutAsync(page, "#compare-lab");
        await Expect(page.Page.Locator("#seen")).ToContainTextAsync("The whole table: 1 of ");
        await Expect(page.Page.Locator(".tree").First).ToBeInViewportAsync(new() { Ratio = 0.9f });
        await page.Page.Locator("#down").FocusAsync();
        for (var step = 0; step < 10 && await page.Page.Locator("#row").CountAsync() == 0; step++)
        {
            var levels = await page.Page.Locator(".tree").First.Locator(".branch.taken").CountAsync();
            await page.Page.Keyboard.PressAsync("Enter");
            await Expect(page.Page.Locator(".tree").First.Locator(".branch.taken")).ToHaveCountAsync(levels + 1);
            await Expect(page.Page.Locator("#repair")).ToBeEnabledAsync();
        }

        await Expect(page.Page.Locator(".copy .value")).ToHaveTextAsync([Tea, Coffee]);
        await Expect(page.Page.Locator("#row")).ToBeInViewportAsync(new() { Ratio = 0.9f });
        await LooksAsync(page, "repair-row-laptop-light");

        await page.Page.Locator("#repair").ClickAsync();

        await Expect(page.Page.Locator(".copy .value")).ToHaveTextAsync([Coffee, Coffee]);
        await Expect(page.Page.Locator("#seen")).ToContainTextAsync("all 2,000 rows are the same on both");
        await Expect(page.Page.Locator("#caught-title")).ToContainTextAsync("equal again");
        await LooksAsync(page, "repair-after-laptop-light");
    }

    [Fact]
    public async Task A_read_finds_the_stale_replicas_and_repairs_them()
    {
        await using var page = await OpenAsync(ConsoleInBrowser.PhoneWidth, ColorScheme.Dark);
        await DivergeAsync(page, "#diverge-read");
        await Expect(page.Page.Locator(".copy .value")).ToHaveTextAsync([Tea, Tea, Coffee]);

        await page.Page.Locator("#read").ClickAsync();

        await Expect(page.Page.Locator(".copy .value")).ToHaveTextAsync([Coffee, Coffee, Coffee]);
        await Expect(page.Page.Locator("#caught")).ToContainTextAsync("copied it to node1 and node2");
        await LooksAsync(page, "repair-read-phone-dark");
    }

    [Fact]
    public async Task A_hint_waits_for_the_killed_replica_and_is_delivered_when_it_returns()
    {
        await using var page = await OpenAsync(ConsoleInBrowser.LaptopWidth, ColorScheme.Dark);
        await page.Page.Locator("#diverge-hints").ClickAsync();
        await Expect(page.Page.Locator("#hints")).ToContainTextAsync("for node3");
        await page.Page.Locator("#start").ClickAsync();

        await Expect(page.Page.Locator("#caught")).ToContainTextAsync("the hint has delivered the write");
        await Expect(page.Page.Locator("#hints")).ToContainTextAsync("No hints are waiting");
        await LooksAsync(page, "repair-hints-laptop-dark");
    }

    [Theory]
    [InlineData(ConsoleInBrowser.PhoneWidth, ColorScheme.Light)]
    [InlineData(ConsoleInBrowser.TabletWidth, ColorScheme.Light)]
    [InlineData(ConsoleInBrowser.LaptopWidth, ColorScheme.Dark)]
    public async Task Two_equal_trees_look_right(int width, ColorScheme scheme)
    {
        await using var page = await OpenAsync(width, scheme);
        await DivergeAsync(page, "#diverge-read");
        await page.Page.Locator("#read").ClickAsync();
        await Expect(page.Page.Locator("#caught-title")).ToContainTextAsync("equal again");
        await CompareUntilCutAsync(page, "#compare");
        await Expect(page.Page.Locator(".tree .part.different")).ToHaveCountAsync(0);
        await Expect(page.Page.Locator("#seen")).ToContainTextAsync("the same on both");
        await LooksAsync(page, $"repair-equal-{width}-{scheme}");
    }

    /// <summary>Compares until the Merkle tree is split: a newly filled table is one leaf until its nodes have scanned it.</summary>
    private static async Task CompareUntilCutAsync(ConsolePage page, string button)
    {
        for (var attempt = 0; attempt < 100; attempt++)
        {
            await page.Page.Locator(button).FocusAsync();
            await page.Page.Keyboard.PressAsync("Enter");
            await Expect(page.Page.Locator("#seen")).Not.ToBeEmptyAsync();
            await Expect(page.Page.Locator(button)).ToBeEnabledAsync();
            if (!(await page.Page.Locator("#seen").TextContentAsync())!.Contains("a single block", StringComparison.Ordinal))
            {
                return;
            }
        }
    }

    private async Task<ConsolePage> OpenAsync(int width, ColorScheme scheme)
    {
        var page = await console.OpenAsync("repair", width, scheme);
        await Expect(page.Page.Locator(".nodes-line .chip.good")).ToHaveCountAsync(3);
        return page;
    }

    private static async Task DivergeAsync(ConsolePage page, string button)
    {
        await page.Page.Locator(button).ClickAsync();

        // The card may still show the difference that another test made, until this one is revealed.
        await Expect(page.Page.Locator(".caught[data-reveal]")).ToBeInViewportAsync(new() { Ratio = 0.9f });
        await Expect(page.Page.Locator("#how")).ToContainTextAsync("Only node3 got the write");
    }

    private static async Task LooksAsync(ConsolePage page, string name)
    {
        await page.PictureAsync(name);
        await PageChecks.AreRightAsync(page);
    }
}
