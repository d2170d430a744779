using Bunit;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Metrics;
using Coterie.WebConsole.Pages;
using Coterie.WebConsole.Tests.Cluster;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Tests.Metrics;

public sealed class MetricsPageTests : BunitContext
{
    private const string Text = "# HELP a_total Apples\n# TYPE a_total counter\na_total{kind=\"red\"} 1234567\na_total{kind=\"green\"} 4\n# HELP b Bees\n# TYPE b gauge\nb 0.25\n";

    private readonly FakeWatch _watch = new();

    public MetricsPageTests()
    {
        Services.AddSingleton<IClusterWatch>(_watch);
        ComponentFactories.AddStub<MetricsCharts>();
        SetRendererInfo(new RendererInfo("Server", isInteractive: true));
    }

    [Fact]
    public void Each_node_has_a_column_and_a_dead_node_is_named()
    {
        var page = Show(FakeSnapshots.Of(With(1, Text), FakeSnapshots.Silent(2)));
        page.Find("#filter").Input("e");

        Assert.Equal(["metric", "node1", "node2"], page.FindAll("thead th").Select(static head => head.TextContent));
        Assert.Equal(["a_total counterApples", "b gaugeBees"], page.FindAll(".family th").Select(static head => head.TextContent));
        Assert.Equal(["1,234,567", "–", "4", "–", "0.25", "–"], page.FindAll("tbody td").Select(static cell => cell.TextContent));
        Assert.StartsWith("node2: no node answers", page.Find(".silent-node").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void No_metric_is_listed_until_a_subject_is_chosen()
    {
        var page = Show(FakeSnapshots.Of(With(1, "coterie_hints_waiting 1\ncoterie_hints_bytes 2\ncoterie_cql_requests_total 3\n")));
        Assert.Empty(page.FindAll("table"));
        Assert.Equal(["cql 1", "hints 2"], page.FindAll(".subjects button").Select(static button => button.TextContent));

        page.FindAll(".subjects button")[1].Click();
        Assert.Equal(
            ["coterie_hints_bytes", "coterie_hints_waiting"], page.FindAll(".family-name").Select(static name => name.TextContent));
        Assert.Equal("coterie_hints_", page.Find("#filter").GetAttribute("value"));

        page.Find(".subjects [aria-pressed=true]").Click();
        Assert.Empty(page.FindAll("table"));
    }

    [Fact]
    public void The_filter_works_as_it_is_typed_and_the_address_restores_it()
    {
        var page = Show(FakeSnapshots.Of(With(1, Text)));
        Assert.Equal("2 metrics", page.Find("#found").TextContent);

        page.Find("#filter").Input("apples red");

        Assert.Equal("{kind=\"red\"}", page.Find("tbody th[scope=row]").TextContent);
        Assert.Equal("1 of 2 metrics", page.Find("#found").TextContent);
        Assert.EndsWith("/metrics?filter=apples%20red", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);

        page.Find("#filter").Input("pears");
        Assert.Empty(page.FindAll("table"));
        Assert.Contains("No metric matches all of these words.", page.Markup, StringComparison.Ordinal);
    }

    [Fact]
    public void A_link_restores_its_filter_and_an_invalid_filter_is_reported()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("metrics?filter=%3Cscript%3E");
        Assert.Equal("<script>", Render<MetricsPage>().Find("#filter").GetAttribute("value"));

        Services.GetRequiredService<NavigationManager>().NavigateTo($"metrics?filter={new string('x', 300)}");
        Assert.Contains("more than 200 characters", Render<MetricsPage>().Find("[role=alert]").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_few_of_ten_thousand_series_are_shown_and_the_rest_counted()
    {
        var page = Show(FakeSnapshots.Of(With(1, "# TYPE a gauge\n" + string.Concat(Enumerable.Range(0, 10_000).Select(static i => $"a{{table=\"t{i}\"}} {i}\n")) + "ab 1\n")));
        page.Find("#filter").Input("a");
        Assert.Contains("and 9,992 more series; filter by its name", page.Markup, StringComparison.Ordinal);
        Assert.InRange(page.FindAll("tr").Count, 10, 20);
    }

    private static NodeAnswer With(int number, string text) => FakeSnapshots.Answer(number) with { Metrics = MetricsParser.Parse(text) };

    private IRenderedComponent<MetricsPage> Show(ClusterSnapshot moment)
    {
        var page = Render<MetricsPage>();
        _watch.Publish(moment);
        page.WaitForState(() => page.FindAll("[aria-busy]").Count == 0);
        return page;
    }
}
