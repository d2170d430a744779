using Bunit;
using Coterie.Host.Admin.History;
using Coterie.Processes.Fixtures;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Metrics;
using Coterie.WebConsole.Tests.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.WebConsole.Tests.Metrics;

/// <summary>Tests the charts of two nodes, after the console has polled both and the second has died.</summary>
public sealed class DeadNodeChartsTests : BunitContext, IAsyncLifetime
{
    private readonly FakeWatch _watch = new();
    private readonly FakeTimeProvider _time = new();
    private FakeAdmin _survivor = null!;
    private ClusterPoll _poll = null!;

    private static CancellationToken Cancel => Xunit.TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Services.AddSingleton<IClusterWatch>(_watch);
        _survivor = await FakeAdmin.StartAsync(Cancel);
        _survivor.Status = FakeSnapshots.Status(1, 2);
        _survivor.Peers[FakeSnapshots.Id(2)] = FakeSnapshots.Status(2, 2);
        _survivor.History = new HistoryReport(10, [new HistorySample { RequestsPerSecond = 7 }]);
        _poll = new ClusterPoll(new ConsoleCluster([new ConsoleNode("node1", _survivor.Address, _survivor.Address)]), _time);

        await Until.TrueAsync("both histories are fetched", async () =>
        {
            _time.Advance(TimeSpan.FromSeconds(10));
            return Rows(await OpenAsync()) is ["7/s|7/s", "7/s|7/s"];
        });
        _survivor.Peers.Clear();
    }

    async ValueTask IAsyncDisposable.DisposeAsync()
    {
        await DisposeAsync();
        _poll.Dispose();
        await _survivor.DisposeAsync();
    }

    [Fact]
    public async Task A_page_that_is_opened_later_has_the_line_and_marks_its_end()
    {
        _time.Advance(TimeSpan.FromMinutes(5));

        var charts = await OpenAsync();

        Assert.Equal("no answer|7/s", Rows(charts)[1]);
        var line = charts.Find("#trend-requests .trend-plot .trend-line.owner-1");
        Assert.StartsWith("M600 ", line.GetAttribute("d"), StringComparison.Ordinal);
        Assert.Equal("M600 0V100", charts.Find("#trend-requests .trend-end").GetAttribute("d"));
    }

    [Fact]
    public async Task Samples_are_dropped_after_fifteen_minutes()
    {
        _time.Advance(TimeSpan.FromMinutes(16));

        Assert.Equal("no answer|–", Rows(await OpenAsync())[1]);
    }

    private static string[] Rows(IRenderedComponent<MetricsCharts> charts) =>
    [
        .. charts.FindAll("#trend-requests tbody tr")
            .Select(static row => string.Join('|', row.QuerySelectorAll("td").Select(static cell => cell.TextContent))),
    ];

    /// <summary>Polls once, and opens a new page.</summary>
    private async Task<IRenderedComponent<MetricsCharts>> OpenAsync()
    {
        await DisposeComponentsAsync();
        _watch.Publish(await _poll.AskAsync(Cancel));
        var charts = Render<MetricsCharts>();
        await charts.WaitForStateAsync(() => charts.FindAll("[aria-busy]").Count == 0);
        return charts;
    }
}
