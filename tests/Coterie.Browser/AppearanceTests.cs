using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Checks layout, accessibility and the absence of external requests, in both themes on laptop and phone.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class AppearanceTests(ConsoleInBrowser console)
{
    private const string Usual = "";
    private const string Stale = "?r=1&w=1&model=lnkd-disk";
    private const string Places = "?n=3,3&r=LOCAL_QUORUM&w=EACH_QUORUM&dead=1,2&remote=40";
    private const string Most = "?n=a-data-centre-with-a-name-of-forty-letters:9,9,9,9,9&r=23&w=ANY&model=w%3Dexp%285%29%3Bars%3Dexp%281%29";

    public static TheoryData<string, string, int> Views
    {
        get
        {
            var views = new TheoryData<string, string, int>();
            foreach (var (name, query) in new[] { ("usual", Usual), ("stale", Stale), ("places", Places), ("most", Most), ("cluster", "cluster"), ("metrics", "metrics?filter=coterie_cql_") })
            {
                views.Add(name, query, ConsoleInBrowser.LaptopWidth);
                views.Add(name, query, ConsoleInBrowser.PhoneWidth);
            }

            return views;
        }
    }

    [Theory]
    [MemberData(nameof(Views))]
    public async Task Nothing_is_clipped_or_overlaps_and_everything_is_accessible_in_both_themes(string name, string query, int width)
    {
        await using var page = await console.OpenAsync(query, width);
        await page.Page.EvaluateAsync("document.querySelectorAll('.fold').forEach(fold => fold.open = true)");
        await PageChecks.AreRightInBothThemesAsync(page, name, width);
        Assert.Contains(page.Requests, static address => address.Contains("assets/console.css", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_chosen_theme_applies_from_the_first_paint()
    {
        await using var page = await console.OpenAsync();
        var light = await BackgroundAsync(page);
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Light or dark" }).ClickAsync();
        var dark = await BackgroundAsync(page);
        Assert.NotEqual(light, dark);

        await page.Page.ReloadAsync(new() { WaitUntil = WaitUntilState.Commit });
        await Expect(page.Page.Locator("html")).ToHaveAttributeAsync("data-theme", "dark");
        await page.Page.WaitForLoadStateAsync(LoadState.DOMContentLoaded);
        Assert.Equal(dark, await BackgroundAsync(page));
    }

    private static Task<string> BackgroundAsync(ConsolePage page) => page.Page.EvaluateAsync<string>("getComputedStyle(document.body).backgroundColor");
}
