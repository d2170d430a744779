using System.Text.RegularExpressions;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the trials that need roles, or that cut a node off. They share a cluster of their own, on which users log in.</summary>
public sealed class TrialWithLoginTests(TrialWithLoginTests.Cluster cluster) : IClassFixture<TrialWithLoginTests.Cluster>
{
    private const string Send = """
        async ([method, path, statement]) => (await fetch(path, {
          method,
          headers: { "X-Coterie-Token": document.querySelector("meta[name=coterie-token]").content },
          body: statement && JSON.stringify({ statement }),
        })).status
        """;

    [Fact]
    public async Task A_role_that_only_reads_cannot_stop_or_replace_the_trial_of_another()
    {
        await using var root = await OpenAsync(cluster.Console.FirstRole);
        Assert.Equal(200, await SendAsync(root, "POST", "api/query", "CREATE ROLE ben WITH LOGIN = true AND PASSWORD = 'ben'"));
        Assert.Equal(200, await SendAsync(root, "POST", "api/query", "GRANT SELECT ON ALL KEYSPACES TO ben"));
        await using var ben = await OpenAsync(("ben", "ben"));
        await root.Page.Locator("#trials").SelectOptionAsync("5000");
        await root.Page.Locator("#trial-start").ClickAsync();
        await Expect(root.Page.Locator("#trial-progress")).ToBeVisibleAsync();

        // The refusal shows the running trial on a page that was opened before it.
        await ben.Page.Locator("#trial-start").ClickAsync();
        await Expect(ben.Page.Locator("#trial-progress")).ToBeVisibleAsync();
        Assert.Equal(403, await SendAsync(ben, "DELETE", "api/quorum/trial"));
        await ben.Page.Locator("#trial-stop").PressAsync("Enter");
        await Expect(ben.Page.Locator("#trial-refusal")).ToContainTextAsync("Only that role or a superuser can stop it.");
        await Expect(ben.Page.Locator("#trial-stop")).ToBeFocusedAsync();

        await root.Page.Locator("#trial-stop").PressAsync("Enter");
        await Expect(root.Page.Locator("#trial-sentence")).ToContainTextAsync("Stopped. ");
        await Expect(root.Page.Locator("#trial-stop")).ToBeFocusedAsync();
        await Expect(ben.Page.Locator("#trial-sentence")).ToContainTextAsync("Stopped. ");
        await Expect(ben.Page.Locator("#trial-refusal")).ToHaveCountAsync(0);

        await Expect(ben.Page.Locator("#trial-stale")).ToHaveCountAsync(0);
        Assert.Equal(403, await SendAsync(ben, "POST", "api/quorum/trial/stale-read"));
        Assert.Equal(403, await SendAsync(ben, "POST", "api/quorum/trial"));
    }

    [Fact]
    public async Task A_measurement_that_is_stopped_or_meets_a_cut_says_that_nothing_was_measured()
    {
        await using var page = await OpenAsync(cluster.Console.FirstRole);
        var sentence = page.Page.Locator("#trial-sentence");
        await MeasureAsync(page);
        await Expect(sentence).ToHaveTextAsync("The delays between the nodes of this cluster have been measured.");
        await Expect(page.Page.Locator(".trial-delays")).ToBeVisibleAsync();

        // On a busy machine, the measurement may end before the press arrives.
        do
        {
            await MeasureAsync(page, stops: true);
        }
        while (!(await sentence.TextContentAsync())!.StartsWith("Stopped.", StringComparison.Ordinal));
        Assert.Equal("Stopped. Nothing was measured.", await sentence.TextContentAsync());
        await Expect(page.Page.Locator(".trial-delays")).ToHaveCountAsync(0);

        await page.ActAsync("node3", "cutoff");
        try
        {
            await MeasureAsync(page);
            Assert.Equal("Nothing was measured.", await sentence.TextContentAsync());
            await Expect(page.Page.Locator(".trial-delays")).ToHaveCountAsync(0);
            await Expect(page.Page.Locator("#trial-problem")).ToContainTextAsync("not every replica answers");
        }
        finally
        {
            await page.ActAsync("node3", "join");
        }

        await page.Page.Locator("#r-count").PressAsync("Home");
        await Expect(page.Page.Locator("#trial-problem")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task One_press_makes_stale_reads_happen_mends_the_cut_and_leads_on_to_read_repair()
    {
        await using var page = await OpenAsync(cluster.Console.FirstRole, unfolds: false);
        await page.Page.Locator("#trial-stale").PressAsync("Enter");

        await Expect(page.Page.Locator("#trial-sentence"))
            .ToHaveTextAsync("N = 3, W = ONE, R = ONE, with node3 cut off: 10 stale reads out of 10.");
        await Expect(page.Promise).ToHaveTextAsync("Eventual");
        await Expect(page.Page.Locator("#trial-stale")).ToBeFocusedAsync();
        await Expect(page.Page.Locator("#trial-problem")).ToHaveCountAsync(0);
        var lab = await page.Page.EvaluateAsync<string>("async () => (await fetch('api/lab')).text()");
        Assert.DoesNotContain("\"state\":\"CutOff\"", lab, StringComparison.Ordinal);
        await PageChecks.AreRightAsync(page, "trial-stale-laptop-light");
        await page.Page.SetViewportSizeAsync(ConsoleInBrowser.PhoneWidth, 900);
        await PageChecks.AreRightAsync(page, "trial-stale-phone-light");

        await page.Page.Locator("#trial-lesson a", new() { HasText = "Try read repair" }).ClickAsync();
        await Expect(page.Page.Locator("#diverge-read")).ToBeVisibleAsync();
        await UntilCalmAsync(page);
    }

    private static Task<int> SendAsync(ConsolePage page, string method, string path, string? statement = null) =>
        page.Page.EvaluateAsync<int>(Send, new[] { method, path, statement });

    /// <summary>Measures the delays, and waits for the end. The page watches itself, so that no short state is missed.</summary>
    private static Task MeasureAsync(ConsolePage page, bool stops = false) => page.Page.EvaluateAsync(
        """
        async stops => {
          const until = runs => new Promise(done => new MutationObserver(() => {
            if (!!document.querySelector("#trial-progress") === runs) done();
          }).observe(document.body, { subtree: true, childList: true }));
          document.querySelector("#trial-measure").click();
          await until(true);
          if (stops) document.querySelector("#trial-stop").click();
          await until(false);
        }
        """,
        stops);

    private static async Task UntilCalmAsync(ConsolePage page)
    {
        await page.GoAsync("cluster");
        await Expect(page.Page.Locator("main")).ToContainTextAsync("All 3 nodes are up, and they all agree.");
    }

    /// <summary>Logs in, and opens the Quorum page once the cluster has recovered from any earlier test.</summary>
    private async Task<ConsolePage> OpenAsync((string Name, string Password) role, bool unfolds = true)
    {
        var page = await cluster.Console.NewPageAsync();
        await page.Page.GotoAsync(page.Address + "schema");
        await page.Page.Locator("#name").FillAsync(role.Name);
        await page.Page.Locator("#password").FillAsync(role.Password);
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Page).ToHaveURLAsync(new Regex("/schema$"));
        await UntilCalmAsync(page);
        await page.GoAsync("");
        await page.UnfoldAsync(unfolds ? ["trial"] : []);
        return page;
    }

    /// <summary>The cluster that these tests share.</summary>
    public sealed class Cluster : IAsyncLifetime
    {
        public ConsoleInBrowser Console { get; } = new() { NeedsLogin = true };

        public ValueTask InitializeAsync() => Console.InitializeAsync();

        public ValueTask DisposeAsync() => Console.DisposeAsync();
    }
}
