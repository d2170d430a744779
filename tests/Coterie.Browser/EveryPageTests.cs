using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Checks that apply to every page in the menu.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class EveryPageTests(ConsoleInBrowser console)
{
    /// <summary>A script that lists the pages in the menu. It skips links to JSON documents, such as the description of the API.</summary>
    private const string Pages = """
        () => [...document.querySelectorAll("header nav a")].map(a => a.getAttribute("href")).filter(href => !href.endsWith(".json"))
        """;

    [Fact]
    public async Task Tab_reaches_the_menu_first_and_the_skip_link_stays_on_the_page()
    {
        await using var page = await console.OpenAsync();
        foreach (var address in await page.Page.EvaluateAsync<string[]>(Pages))
        {
            await page.GoAsync(address);
            var links = await page.Page.Locator(".skip, .brand, header nav a").AllAsync();
            foreach (var link in links)
            {
                await page.Page.Keyboard.PressAsync("Tab");
                await Expect(link).ToBeFocusedAsync();
            }

            await links[0].PressAsync("Enter");
            await Expect(page.Page.Locator("main")).ToBeFocusedAsync();
            Assert.Equal($"/{address}", new Uri(page.Page.Url).AbsolutePath);
        }
    }

    [Fact]
    public async Task A_page_that_is_chosen_from_the_menu_focuses_its_heading()
    {
        await using var page = await console.OpenAsync("query");
        foreach (var name in new[] { "Schema", "Query" })
        {
            await page.Page.Locator("header nav").GetByRole(AriaRole.Link, new() { Name = name }).PressAsync("Enter");
            await Expect(page.Page.GetByRole(AriaRole.Heading, new() { Name = name, Level = 1 })).ToBeFocusedAsync();
        }
    }

    [Fact]
    public async Task A_page_links_to_its_guide_and_a_guide_looks_right_on_a_phone()
    {
        await using var page = await console.OpenAsync("repair", ConsoleInBrowser.PhoneWidth);
        await page.Page.GetByRole(AriaRole.Link, new() { Name = "About this page" }).ClickAsync();
        await Expect(page.Page.Locator(".guide h1")).ToHaveTextAsync("Comparing replicas");

        await page.Page.GetByRole(AriaRole.Link, new() { Name = "three safety nets" }).ClickAsync();
        await Expect(page.Page.Locator(".guide #repair-is-automatic")).ToBeInViewportAsync();
        await Expect(page.Page.Locator(".guide img").First).Not.ToHaveJSPropertyAsync("naturalWidth", 0);
        await PageChecks.AreRightInBothThemesAsync(page, "guide", ConsoleInBrowser.PhoneWidth);
    }

    [Fact]
    public async Task A_link_to_a_section_of_a_guide_scrolls_to_it()
    {
        await using var page = await console.OpenAsync("schema", ConsoleInBrowser.PhoneWidth);
        await page.Page.GetByRole(AriaRole.Link, new() { Name = "About this page" }).ClickAsync();
        await Expect(page.Page.Locator(".guide #browsing-the-schema")).ToBeInViewportAsync();
    }

    [Theory]
    [InlineData(ConsoleInBrowser.TabletWidth)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task No_text_is_cut_off_on_a_narrow_screen(int width)
    {
        await using var page = await console.OpenAsync(width: width);
        foreach (var address in await page.Page.EvaluateAsync<string[]>(Pages))
        {
            await page.GoAsync(address);
            await PageChecks.AreRightAsync(page, $"page-{(address.Length == 0 ? "quorum" : address)}-{PageChecks.Name(width, ColorScheme.Light)}");
        }
    }

    [Theory]
    [InlineData(ConsoleInBrowser.TabletWidth)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task The_tables_of_the_cluster_and_the_name_of_a_table_are_read_without_scrolling_sideways(int width)
    {
        await using var page = await console.OpenAsync("cluster", width);
        await Expect(page.Page.Locator("#staleness")).ToBeVisibleAsync();
        await PageChecks.NothingScrollsSidewaysAsync(page);

        await QueryPageTests.DoAsync(
            page, "CREATE KEYSPACE IF NOT EXISTS trees WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await QueryPageTests.DoAsync(page, "CREATE TABLE IF NOT EXISTS trees.t (id int PRIMARY KEY)");
        await page.GoAsync("repair");
        await page.Page.Locator("#table").FillAsync("coterie_lab_repair.notes");
        await PageChecks.NothingScrollsSidewaysAsync(page);
    }

    [Theory]
    [InlineData(ConsoleInBrowser.TabletWidth)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task Code_is_read_without_scrolling_sideways(int width)
    {
        await using var page = await console.OpenAsync(width: width);
        foreach (var address in new[] { "?n=3,3&r=LOCAL_QUORUM&w=EACH_QUORUM", "schema?filter=coterie_check" })
        {
            await page.GoAsync(address);
            await page.UnfoldAsync(address.StartsWith('?') ? ["code"] : []);
            await Expect(page.Page.Locator(".code pre").First).ToBeVisibleAsync();
            await PageChecks.NothingScrollsSidewaysAsync(page);
        }
    }
}
