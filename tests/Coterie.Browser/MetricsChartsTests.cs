using System.Text.RegularExpressions;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the charts of the Metrics page against a real cluster.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class MetricsChartsTests(ConsoleInBrowser console)
{
    [Theory]
    [InlineData(ConsoleInBrowser.LaptopWidth)]
    [InlineData(768)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task Each_node_has_a_line_under_its_name_and_nothing_is_cut_off(int width)
    {
        await using var page = await console.OpenAsync("metrics?filter=cql_requests", width);

        await Expect(page.Page.Locator("#trend-disk .trend-plot .trend-line")).ToHaveCountAsync(3);
        await Expect(page.Page.Locator("#trend-disk tbody th")).ToHaveTextAsync(["node1", "node2", "node3"]);
        await Expect(page.Page.Locator("#trend-disk [role=img]")).ToHaveAccessibleNameAsync(new Regex(@"The peak was [\d.]+ \w+, on node\d"));
        await PageChecks.AreRightInBothThemesAsync(page, $"charts-{width}", width);
    }

    [Theory]
    [InlineData(ConsoleInBrowser.TabletWidth)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task The_figures_of_all_nodes_are_read_without_scrolling_sideways(int width)
    {
        await using var page = await console.OpenAsync("metrics?filter=coterie", width);
        await Expect(page.Page.Locator(".family").First).ToBeVisibleAsync();
        await PageChecks.NothingScrollsSidewaysAsync(page);
    }
}
