using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the Cluster and Metrics pages against a real cluster.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class ClusterPageTests(ConsoleInBrowser console)
{
    private const string Calm = "All 3 nodes are up, and they all agree.";

    [Fact]
    public async Task The_ring_is_drawn_and_all_three_see_each_other_up()
    {
        await using var page = await console.OpenAsync("cluster");

        await Expect(page.Page.Locator(".sentence")).ToHaveTextAsync(Calm);
        await Expect(page.Page.Locator(".opinion.up")).ToHaveCountAsync(9);
        foreach (var owner in new[] { 0, 1, 2 })
        {
            Assert.True(await page.Page.Locator($".arc.owner-{owner}").CountAsync() > 0);
        }

        Assert.Equal(3, (await page.Page.EvaluateAsync<string[]>("[...new Set([...document.querySelectorAll('.arc')].map(a => getComputedStyle(a).stroke))]")).Length);
        await Expect(page.Page.GetByRole(AriaRole.Table, new() { Name = "The owners of the ring" }).GetByRole(AriaRole.Row)).ToHaveCountAsync(4);

        await page.Page.Locator("#key-table").FillAsync("coterie_check.ready");
        await page.Page.Locator("#key-0").FillAsync("7");
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Page.Locator("#key-place")).ToContainTextAsync("Its only copy is on node");
        await Expect(page.Page.Locator(".key-mark")).ToHaveCountAsync(2);

        // The page updates itself: a rate appears once each node has been polled twice.
        await Expect(page.Page.Locator("[data-node=node1] [data-label='requests/s']")).Not.ToHaveTextAsync("–");
        Assert.Empty(page.BrowserErrors);
    }

    [Fact]
    public async Task A_killed_node_is_seen_down_by_the_others_and_up_again()
    {
        await using var page = await console.OpenAsync("cluster");
        await Expect(page.Page.Locator(".sentence")).ToHaveTextAsync(Calm);
        await page.ActAsync("node2", "kill");
        try
        {
            await Expect(page.Page.Locator(".sentence")).ToHaveTextAsync("node2 does not answer. node1 and node3 see node2 as down.");
            await Expect(page.Page.Locator(".views .silent")).ToHaveTextAsync("does not answer");
            await Expect(page.Page.Locator(".arc.down.owner-1").First).ToBeVisibleAsync();
            await Expect(page.Page.Locator("[data-node=node2] .state")).ToHaveTextAsync("no answer");
            await Expect(page.Page.Locator(".findings-headline").First).ToContainTextAsync("node2 is down");
            await page.PictureAsync("cluster-killed-laptop-light");

            await page.GoAsync("schema");
            await Expect(page.Page.Locator(".findings-first")).ToContainTextAsync("node2 is down");
            await page.Page.Locator(".findings-fold").ClickAsync();
            await page.Page.Locator(".findings-list a").First.ClickAsync();
            await Expect(page.Page.Locator(".guide h1")).ToHaveTextAsync("Troubleshooting");
            await page.GoAsync("cluster");
        }
        finally
        {
            await page.ActAsync("node2", "start");
        }

        await Expect(page.Page.Locator(".sentence")).ToHaveTextAsync(Calm);
        Assert.Empty(page.BrowserErrors);
    }

    [Fact]
    public async Task With_two_nodes_down_the_page_says_what_still_works()
    {
        await using var page = await console.OpenAsync("cluster");
        await Expect(page.Page.Locator(".sentence")).ToHaveTextAsync(Calm);
        await QueryPageTests.DoAsync(
            page, "CREATE KEYSPACE IF NOT EXISTS trees WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await QueryPageTests.DoAsync(page, "CREATE TABLE IF NOT EXISTS trees.t (id int PRIMARY KEY)");
        await page.GoAsync("cluster");
        await page.ActAsync("node2", "kill");
        await page.ActAsync("node3", "kill");
        try
        {
            await Expect(page.Page.Locator("[data-node=node1] .state")).ToHaveTextAsync("serving, no majority");
            await Expect(page.Page.Locator(".findings")).ToContainTextAsync("writes and reads still work at ONE.");
            await PageChecks.NothingScrollsSidewaysAsync(page);
            await PageChecks.AreRightAsync(page, "cluster-two-killed-laptop-light");
        }
        finally
        {
            await page.ActAsync("node2", "start");
            await page.ActAsync("node3", "start");
            await Expect(page.Page.Locator(".sentence")).ToHaveTextAsync(Calm);
        }
    }

    [Fact]
    public async Task A_page_that_has_lost_its_console_shows_no_stale_findings()
    {
        await using var page = await console.OpenAsync("cluster");
        await Expect(page.Page.Locator(".findings")).ToBeVisibleAsync();

        await page.Page.Context.SetOfflineAsync(true);
        await page.Page.EvaluateAsync("() => { Blazor._internal.forceCloseConnection(); }");

        await Expect(page.Page.Locator(".reconnect code")).ToBeVisibleAsync();
        await Expect(page.Page.Locator(".findings")).ToBeHiddenAsync();
        await page.PictureAsync("cluster-offline-laptop-light");
    }

    [Fact]
    public async Task Metrics_are_filtered_by_keyboard_and_the_link_restores_it()
    {
        await using var page = await console.OpenAsync("metrics");
        await page.Page.Locator("#filter").FocusAsync();
        await page.Page.Keyboard.TypeAsync("cql_requests");

        await Expect(page.Page.Locator(".family")).ToHaveCountAsync(1);
        await Expect(page.Page.Locator(".rate")).ToHaveCountAsync(3);
        await Expect(page.Page).ToHaveURLAsync(page.Address + "metrics?filter=cql_requests");

        await page.Page.ReloadAsync();
        await Expect(page.Page.Locator("#filter")).ToHaveValueAsync("cql_requests");
        await Expect(page.Page.Locator(".family")).ToHaveCountAsync(1);
        Assert.Empty(page.BrowserErrors);
    }

    [Fact]
    public async Task The_liveness_matrix_fits_on_a_phone_while_a_node_is_down()
    {
        await using var page = await console.OpenAsync("cluster", ConsoleInBrowser.PhoneWidth);
        await Expect(page.Page.Locator(".sentence")).ToHaveTextAsync(Calm);
        await page.ActAsync("node2", "kill");
        try
        {
            await Expect(page.Page.Locator(".opinion.down")).ToHaveCountAsync(2);
            await PageChecks.NothingScrollsSidewaysAsync(page);
            await PageChecks.AreRightAsync(page, "cluster-killed-phone-light");
        }
        finally
        {
            await page.ActAsync("node2", "start");
            await Expect(page.Page.Locator(".sentence")).ToHaveTextAsync(Calm);
        }
    }
}
