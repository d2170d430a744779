using System.Net;
using System.Text.Json;
using Bunit;
using Coterie.Host.Admin;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Tests.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Tests.Cluster;

public sealed class FindingsBannerTests : BunitContext
{
    private static readonly QuorumReport TwoOfThree = new([FakeSnapshots.Id(1), FakeSnapshots.Id(2), FakeSnapshots.Id(3)], 2, 1);

    private static readonly ClusterSnapshot Outage =
        FakeSnapshots.Of(FakeSnapshots.Answer(1, 3, 2, 3), FakeSnapshots.Silent(2), FakeSnapshots.Silent(3)) with
        {
            Placement = new PlacementReport("c", 7, TwoOfThree, [new LayoutReport(["shop"], "QUORUM", [TwoOfThree])]),
        };

    private static readonly ClusterSnapshot OutageOfBothKinds = Outage with
    {
        Placement = new PlacementReport("c", 7, TwoOfThree, [new LayoutReport(["ledger", "shop"], "QUORUM", [TwoOfThree])])
        {
            LeaderBased = ["ledger"],
        },
    };

    private readonly FakeWatch _watch = new();

    public FindingsBannerTests() => Services.AddSingleton<IClusterWatch>(_watch);

    [Fact]
    public void The_banner_shows_the_worst_finding_unfolds_to_all_and_clears_with_the_outage()
    {
        var banner = Render<FindingsBanner>();
        _watch.Publish(Outage);

        Assert.Equal(
            "Writes and reads at QUORUM to shop fail: node2 and node3 are down", banner.WaitForElement(".findings-first").TextContent);
        banner.Find("button").Click();
        Assert.Equal(["quorum-lost", "voters-down"], banner.WaitForElements("li").Select(static item => item.GetAttribute("data-kind")));
        Assert.Equal("docs/guide/troubleshooting#quorum-lost", banner.Find("li a").GetAttribute("href"));
        Assert.Equal("systemctl start coterie", banner.Find("li code").TextContent);

        _watch.Publish(FakeSnapshots.Calm());
        Assert.Equal("No problems found", banner.WaitForElement(".fine").TextContent.Trim());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_banner_says_what_still_works_in_each_keyspace(bool isOpen)
    {
        var banner = Render<FindingsBanner>(parameters => parameters.Add(static one => one.IsOpen, isOpen));
        _watch.Publish(OutageOfBothKinds);

        Assert.Equal(
            "In ledger, reads still work at ONE, and writes fail. In shop, writes and reads still work at ONE.",
            string.Join(' ', banner.WaitForElements(".findings-works").Select(static line => line.TextContent)));
    }

    [Fact]
    public void The_JSON_has_the_share_of_keys_that_work_at_each_level()
    {
        var json = JsonSerializer.SerializeToNode(ClusterView.Of(OutageOfBothKinds), ClusterJson.Default.ClusterReport)!;

        Assert.Equal(
            """{"keyspace":"ledger","writes":{"ONE":0,"QUORUM":0},"reads":{"ONE":1,"QUORUM":0}}""",
            json["availability"]?[0]?.ToJsonString());
        Assert.Equal("In shop, writes and reads still work at ONE", (string?)json["stillWorks"]?[1]);
    }

    [Fact]
    public void Availability_is_unknown_if_no_node_answers()
    {
        var report = ClusterView.Of(Outage with { Answers = [FakeSnapshots.Silent(1)] });

        Assert.Equal("[]", JsonSerializer.SerializeToNode(report, ClusterJson.Default.ClusterReport)!["availability"]?.ToJsonString());
    }

    [Fact]
    public void The_report_has_the_same_findings_and_says_which_nodes_can_be_stopped()
    {
        var report = ClusterView.Of(Outage);

        Assert.Equal(["quorum-lost", "voters-down"], report.Findings.Select(static finding => finding.Kind));
        Assert.All(report.Nodes, static node => Assert.NotEmpty(node.StopFindings!));
        Assert.Empty(ClusterView.Of(FakeSnapshots.Calm() with { Placement = Outage.Placement }).Nodes[0].StopFindings!);
    }

    [Theory]
    [InlineData(true, "/", "Cluster")]
    [InlineData(true, "/?n=5", "Quorum")]
    [InlineData(true, "/quorum", "Quorum")]
    [InlineData(false, "/", "Quorum")]
    public async Task A_deployed_console_opens_on_the_cluster_and_links_to_a_quorum_setting_still_work(
        bool isDeployed, string path, string title)
    {
        await using var console = await ConsoleOverSocket.StartAsync(new ConsoleCluster([]) { IsDeployed = isDeployed });
        using var browser = new HttpClient();

        using var page = await browser.GetAsync(console.Address(path), Xunit.TestContext.Current.CancellationToken);

        Assert.Equal(HttpStatusCode.OK, page.StatusCode);
        Assert.Matches($"<h1[^>]*>{title}</h1>", await page.Content.ReadAsStringAsync(Xunit.TestContext.Current.CancellationToken));
    }
}
