using System.Globalization;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

[Long]
public sealed class LabRegionsTests : IAsyncLifetime
{
    private readonly ConsoleInBrowser _console = new() { Datacenters = 2 };

    public ValueTask InitializeAsync() => _console.InitializeAsync();

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    public async Task The_page_shows_which_writes_fail_while_the_regions_are_cut_apart()
    {
        await using var page = await _console.OpenAsync("lab");
        await page.Page.Locator("#run-regions").ClickAsync();
        await Expect(page.Page.Locator("#run-regions")).ToHaveTextAsync("Running");
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Kill" }).First.ClickAsync();
        await Expect(page.Page.GetByText("The lab is busy")).ToBeVisibleAsync();

        await Expect(page.Page.Locator(".regions-result")).ToContainTextAsync("every node had every acknowledged write");
        await Expect(page.Page.Locator(".regions-table tr.bad td:nth-child(3)")).ToHaveTextAsync(["QUORUM", "QUORUM"]);
        foreach (var column in new[] { 2, 3 })
        {
            var cells = await page.Page.Locator($".regions-bounds td:nth-child({column})").AllTextContentsAsync();
            var bounds = cells.Select(static cell => int.Parse(cell.Split(' ')[0], CultureInfo.InvariantCulture)).ToList();
            Assert.True(bounds is [var before, _, _, var cut, var after] && cut >= before + 14 && after < cut, string.Join(", ", cells));
        }

        await PageChecks.AreRightAsync(page, "lab-regions");
        await page.Page.SetViewportSizeAsync(ConsoleInBrowser.PhoneWidth, 800);
        await PageChecks.AreRightAsync(page, "lab-regions-phone");
    }
}
