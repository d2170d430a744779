using Bunit;
using Coterie.Host.Admin;
using Coterie.Host.Admin.History;
using Coterie.Processes.Fixtures;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Metrics;
using Coterie.WebConsole.Tests.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.WebConsole.Tests.Metrics;

public sealed class MetricsChartsTests : BunitContext
{
    private readonly FakeWatch _watch = new();
    private readonly FakeTimeProvider _time = new();
    private readonly NodeTracks _tracks;

    public MetricsChartsTests()
    {
        Services.AddSingleton<IClusterWatch>(_watch);
        _tracks = new NodeTracks(_time);
    }

    private static CancellationToken Cancel => Xunit.TestContext.Current.CancellationToken;

    private static ChartTopic Requests => ChartTopic.All[0];

    [Fact]
    public async Task The_page_opens_with_fifteen_minutes_of_history_as_charts_and_text()
    {
        await using var node = await FakeAdmin.StartAsync(Cancel);
        node.History = new HistoryReport(10, [Sample(900, 100), Sample(890, 400), new HistorySample
        {
            RequestsPerSecond = 20, ErrorsPerSecond = 0.5, Reads = new(0.25, 12.5), Writes = new(2, 30), HintsWaiting = 1_200, DiskBytes = 5 << 20, SecondsStale = 75, BoundsUnknown = 2,
        }]);

        var charts = await ShowAsync(FakeSnapshots.Answer(1) with { Target = node.Address });

        Assert.Equal(
            [
                "Requests 20/s", "Errors 0.5/s", "Read latency, p50 0.25 ms", "Read latency, p99 12.5 ms", "Write latency, p50 2 ms",
                "Write latency, p99 30 ms", "Pending hints 1,200", $"Disk {ClusterText.Bytes(5 << 20)}", "Staleness 1min 15s",
            ],
            charts.FindAll(".trend").Select(static chart => $"{chart.QuerySelector("h3")!.TextContent} {chart.QuerySelector("td")!.TextContent}"));
        Assert.Equal("M0 75L10 0M900 95", charts.Find("#trend-requests .trend-plot .trend-line").GetAttribute("d"));
        Assert.Equal("M900 95h0.1", charts.Find("#trend-requests .trend-dots").GetAttribute("d"));
        Assert.Equal("Requests in the last 15 minutes. The peak was 400/s, on node1, 14min 50s ago.", charts.Find("#trend-requests [role=img]").GetAttribute("aria-label"));
        Assert.Equal("node1|20/s|400/s", Row(charts));
        Assert.Contains("2 bounds that are unknown", charts.Find(".trend-note").TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(404)]
    [InlineData(401)]
    [InlineData(403)]
    public async Task Nodes_that_are_older_or_silent_or_just_started_are_named(int refusal)
    {
        await using var older = await FakeAdmin.StartAsync(Cancel);
        await using var young = await FakeAdmin.StartAsync(Cancel);
        older.HistoryStatus = refusal;

        var charts = await ShowAsync(
            FakeSnapshots.Answer(1) with { Target = older.Address },
            FakeSnapshots.Silent(2),
            FakeSnapshots.Answer(3) with { Target = young.Address, Status = FakeSnapshots.Status(3) with { UptimeSeconds = 4 } });

        Assert.EndsWith("node1 runs an earlier version, which keeps no history. node2 does not answer. node3 started 4s ago.", charts.Find("#gaps").TextContent, StringComparison.Ordinal);
        Assert.Empty(charts.FindAll(".trend-plot .trend-line"));
        Assert.Equal("node1|–|–", Row(charts));
    }

    [Fact]
    public async Task The_line_of_a_node_that_dies_stays_on_the_open_page()
    {
        await using var node = await FakeAdmin.StartAsync(Cancel);
        node.History = new HistoryReport(10, [Sample(0, 7)]);
        var charts = await ShowAsync(FakeSnapshots.Answer(1) with { Target = node.Address });

        _watch.Publish(await PollAsync(FakeSnapshots.Silent(1)));

        await charts.WaitForAssertionAsync(() => Assert.Equal("node1|no answer|7/s", Row(charts)));
        Assert.Contains("node1 does not answer. A vertical red line", charts.Find("#gaps").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_track_of_a_dead_node_is_dropped_once_it_is_no_longer_a_member()
    {
        await using var node = await FakeAdmin.StartAsync(Cancel);
        var survivor = FakeSnapshots.Answer(1, 2) with { Target = node.Address };
        await PollAsync(survivor, FakeSnapshots.Answer(2, 2) with { Target = node.Address });

        var whileDown = await PollAsync(survivor, FakeSnapshots.Silent(2));
        var afterRemoval = await PollAsync(survivor with { Status = FakeSnapshots.Status(1, 1) }, FakeSnapshots.Silent(2));

        Assert.Equal(["node1", "node2"], whileDown.Tracks.Select(static track => track.Name));
        Assert.Equal(["node1"], afterRemoval.Tracks.Select(static track => track.Name));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public async Task Earlier_samples_are_kept_only_if_the_same_node_comes_back(int id, int samples)
    {
        await using var node = await FakeAdmin.StartAsync(Cancel);
        var answer = FakeSnapshots.Answer(1) with { Target = node.Address };
        node.History = new HistoryReport(10, [Sample(0, 7)]);
        await PollAsync(answer);
        await PollAsync(FakeSnapshots.Silent(1));
        node.History = new HistoryReport(10, []);

        var moment = await PollAsync(answer with { Status = FakeSnapshots.Status(id) });

        Assert.Equal(samples, Assert.Single(moment.Tracks).Samples.Count);
    }

    [Fact]
    public void After_a_restart_older_samples_are_kept_without_duplicates()
    {
        var known = new NodeTrack("node1", 0, 10, [Sample(890, 1), Sample(20, 2), Sample(10, 3)]);

        var restarted = new NodeTrack("node1", 0, 10, [Sample(5, 4)]).After(known, TimeSpan.FromSeconds(60));
        var again = new NodeTrack("node1", 0, 10, [Sample(9.8, 4)]).After(restarted, TimeSpan.FromSeconds(5));

        Assert.Equal([Sample(85, 2), Sample(75, 3), Sample(9.8, 4)], again.Samples);
    }

    [Fact]
    public void With_many_nodes_all_are_drawn_and_the_highest_are_listed()
    {
        var chart = TimeChart.Of(Requests, [.. Enumerable.Range(0, 50).Select(static i => new NodeTrack($"node{i}", i, 10, [Sample(0, i)]))]);

        Assert.Equal(50, chart.Lines.Count);
        Assert.Equal(Enumerable.Range(42, 8), chart.Listed.Select(static line => line.Number));
    }

    [Fact]
    public async Task A_real_node_reports_its_own_and_its_peers_history()
    {
        await using var cluster = await PatientCluster.StartAsync(2);
        using var poll = new ClusterPoll(new ConsoleCluster([new ConsoleNode("node1", cluster.Nodes[0].ContactPoint, cluster.Nodes[0].AdminAddress)]), TimeProvider.System);

        await Until.TrueAsync("both nodes tell their history", async () =>
            (await poll.AskAsync(Cancel)).Tracks is [{ PeriodSeconds: 10 }, { PeriodSeconds: 10 }]);
    }

    private static HistorySample Sample(double secondsAgo, double requests) => new() { SecondsAgo = secondsAgo, RequestsPerSecond = requests };

    private static string Row(IRenderedComponent<MetricsCharts> charts) => string.Join('|', charts.Find("#trend-requests tbody tr").Children.Select(static cell => cell.TextContent));

    /// <summary>Returns the snapshot of a poll with these replies, five seconds after the previous one.</summary>
    private async Task<ClusterSnapshot> PollAsync(params NodeAnswer[] answers)
    {
        using var admin = new AdminClient(TimeSpan.FromSeconds(30));
        var moment = FakeSnapshots.Of(answers);
        _time.Advance(TimeSpan.FromSeconds(5));
        return moment with { Tracks = await _tracks.UpdateAsync(admin, moment, Cancel) };
    }

    private async Task<IRenderedComponent<MetricsCharts>> ShowAsync(params NodeAnswer[] answers)
    {
        var charts = Render<MetricsCharts>();
        _watch.Publish(await PollAsync(answers));
        await charts.WaitForStateAsync(() => charts.FindAll("[aria-busy]").Count == 0);
        return charts;
    }
}
