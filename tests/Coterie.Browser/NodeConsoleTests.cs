using System.Diagnostics;
using Coterie.Processes.Fixtures;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the console that a node serves itself.</summary>
public sealed class NodeConsoleTests(ConsoleInBrowser browser, NodeWithConsole node) : IClassFixture<NodeWithConsole>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Open_pages_recover_when_their_node_is_killed_and_started_again()
    {
        const string Typed = "SELECT key FROM system.local";
        await using var cluster = await OpenAsync("cluster");
        await using var query = await OpenAsync("query");
        await Expect(cluster.Page.Locator(".sentence")).ToBeVisibleAsync();
        await using var sender = await OpenAsync("query");

        // The form is submitted while the node is frozen, so that no answer can come before it is killed.
        node.Freeze();
        await sender.Page.Locator("#run").ClickAsync();
        await node.KillAsync();
        try
        {
            await Expect(cluster.Page.Locator(".reconnect code")).ToBeVisibleAsync();
            await Expect(cluster.Page.Locator(".sentence")).ToBeHiddenAsync();
            await query.Page.Locator("#statement").FillAsync(Typed);
        }
        finally
        {
            await node.StartAsync();
        }

        await Expect(cluster.Page.Locator(".reconnect code")).ToBeHiddenAsync();
        await Expect(cluster.Page.Locator("[data-live=yes] .sentence")).ToBeVisibleAsync();

        await Expect(query.Page.Locator(".drawn")).ToHaveTextAsync(Typed);
        await query.Page.Locator("#run").ClickAsync();
        await Expect(query.Page.Locator(".result td")).ToHaveTextAsync("local");
        await Expect(sender.Page.Locator("#unanswered")).ToBeVisibleAsync();
        await query.GoAsync("query");
        await Expect(query.Page.Locator("#unanswered")).ToBeHiddenAsync();
    }

    [Fact]
    public async Task The_copied_curl_line_of_a_writing_route_works()
    {
        await using var page = await OpenAsync("api-docs");
        await page.Page.Locator("#route-query .route-head").ClickAsync();
        var start = CoterieCommand.StartInfo("sh", ["-c", await page.CopyAsync(page.Page.Locator("#route-query [data-copy]"))]);
        start.Environment["no_proxy"] = "*";

        using var shell = Process.Start(start)!;
        Assert.Contains("\"name\":\"release_version\"", await shell.StandardOutput.ReadToEndAsync(Cancel), StringComparison.Ordinal);
        await shell.WaitForExitAsync(Cancel);
    }

    private async Task<ConsolePage> OpenAsync(string path)
    {
        var page = await browser.NewPageAsync(address: node.Address);
        await page.GoAsync(path);
        return page;
    }
}
