using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

[Long]
public sealed class LabRegionsTests : IAsyncLifetime
{
    private readonly ConsoleInBrowser _console = new() { HasLongTimeouts = false, Datacenters = 2 };

    public ValueTask InitializeAsync() => _console.InitializeAsync();

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    public async Task The_page_shows_which_writes_fail_while_the_regions_are_cut_apart()
    {
        await using var page = await _console.OpenAsync("lab");
        await page.Page.Locator("#run-regions").ClickAsync();

        await Expect(page.Page.Locator(".regions-result")).ToContainTextAsync("every node had every acknowledged write");
        await Expect(page.Page.Locator(".regions-table tr.bad td:nth-child(3)")).ToHaveTextAsync(["QUORUM", "QUORUM"]);
        await PageChecks.AreRightAsync(page, "lab-regions");
        await page.Page.SetViewportSizeAsync(ConsoleInBrowser.PhoneWidth, 800);
        await PageChecks.AreRightAsync(page, "lab-regions-phone");
    }
}
