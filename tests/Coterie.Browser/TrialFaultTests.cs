using System.Text.RegularExpressions;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests a trial with a node failure. It needs its own cluster, since every page of a console shows the trial.</summary>
public sealed class TrialFaultTests : IAsyncLifetime
{
    private readonly ConsoleInBrowser _console = new() { HasLongTimeouts = false };

    public ValueTask InitializeAsync() => _console.InitializeAsync();

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    [Long]
    public async Task A_trial_continues_when_a_node_dies_and_reports_the_impact()
    {
        await using var page = await _console.OpenAsync();
        await page.UnfoldAsync("trial");
        await page.Page.Locator("#trials").SelectOptionAsync("5000");
        await page.Page.Locator("#trial-start").ClickAsync();
        await Expect(page.Page.Locator("#trial-sentence")).ToHaveTextAsync("Writing and reading with N = 3, W = QUORUM, R = QUORUM.");
        await page.ActAsync("node3", "kill");

        // The two live nodes form a quorum: no read misses its write, and only requests in flight to the dead node may fail.
        await Expect(page.Page.Locator("#trial-sentence"))
            .ToHaveTextAsync(new Regex("^N = 3, W = QUORUM, R = QUORUM: 0 stale reads out of [0-9,]+\\."));
        await Expect(page.Page.Locator("#trial-problem")).ToContainTextAsync("node3");
        await Expect(page.Page.Locator(".trial-charts svg[role=img] .curve.measured")).ToHaveCountAsync(3);
        await PageChecks.AreRightAsync(page);
        await page.PictureAsync("trial-killed-laptop-light");

        Assert.Empty(page.BrowserErrors);
    }
}
