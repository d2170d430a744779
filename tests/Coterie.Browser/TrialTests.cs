using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests quorum trials (real writes and reads) from the page, against a real cluster.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class TrialTests(ConsoleInBrowser console)
{
    private const string Outcome = "N = 3, W = 2, R = 2: 0 stale reads out of 300.";

    private const string AskForKeyspaces = """
        async () => (await fetch("api/query", {
          method: "POST",
          headers: { "X-Coterie-Token": document.querySelector("meta[name=coterie-token]").content },
          body: JSON.stringify({ statement: "SELECT keyspace_name FROM system_schema.keyspaces" }),
        })).text()
        """;

    [Fact]
    public async Task A_trial_names_its_setting_is_drawn_over_the_prediction_and_leaves_nothing_behind()
    {
        await using var page = await console.OpenAsync("?r=2&w=2");
        await page.UnfoldAsync("trial");
        await page.Page.Locator("#trials").SelectOptionAsync("300");
        await page.Page.Locator("#trial-start").ClickAsync();
        await Expect(page.Page.Locator("#trial-progress")).ToBeVisibleAsync();
        await Expect(page.Page.Locator("#trial-sentence")).ToHaveTextAsync(Outcome);
        await Expect(page.Page.Locator("#trial-other")).ToHaveCountAsync(0);

        await Expect(page.Page.Locator("#trial-problem")).ToHaveCountAsync(0);
        await Expect(page.Page.Locator(".trial-charts svg[role=img] .curve.predicted")).ToHaveCountAsync(3);
        await Expect(page.Page.Locator(".trial-charts svg[role=img] .curve.measured")).ToHaveCountAsync(3);
        await Expect(page.Page.Locator("#trial-figures tbody tr")).ToHaveCountAsync(6);
        await PageChecks.AreRightAsync(page);
        await page.PictureAsync("trial-laptop-light");

        await page.Page.Locator("#w-count").PressAsync("Home");
        await page.Page.Locator("#r-count").PressAsync("Home");
        await Expect(page.Page).ToHaveURLAsync(new Regex("r=1&w=1"));
        await Expect(page.Promise).ToHaveTextAsync("Eventual");
        await Expect(page.Page.Locator("#trial-sentence")).ToHaveTextAsync(Outcome);
        await Expect(page.Page.Locator("#trial-other")).ToHaveTextAsync("That is not the setting above.");

        await page.Page.Locator("#trial-predict").ClickAsync();
        await Expect(page.Page.Locator("#model")).ToHaveValueAsync("cluster");
        await Expect(page.Page).ToHaveURLAsync(new Regex("model=cluster"));

        // A second page, on a phone in the dark theme, shows the same trial and also looks right.
        await using var other = await console.OpenAsync(new Uri(page.Page.Url).Query, ConsoleInBrowser.PhoneWidth, ColorScheme.Dark);
        await other.UnfoldAsync("trial");
        await Expect(other.Page.Locator("#model")).ToHaveValueAsync("cluster");
        await PageChecks.AreRightAsync(other);
        await Expect(other.Page.Locator("#trial-figures")).ToBeVisibleAsync();
        await PageChecks.NothingScrollsSidewaysAsync(other);
        await other.PictureAsync("trial-phone-dark");

        var trial = await page.Page.APIRequest.GetAsync(page.Address + "api/quorum/trial");
        Assert.Contains("\"phase\":\"Done\"", await trial.TextAsync(), StringComparison.Ordinal);
        var keyspaces = await page.Page.EvaluateAsync<string>(AskForKeyspaces);
        Assert.Contains("system_schema", keyspaces, StringComparison.Ordinal);
        Assert.DoesNotContain("coterie_trial", keyspaces, StringComparison.Ordinal);
    }

    [Fact]
    [Long]
    public async Task A_trial_can_be_stopped_and_begun_again()
    {
        await using var page = await console.OpenAsync();
        await page.UnfoldAsync("trial");
        await page.Page.Locator("#trials").SelectOptionAsync("5000");
        await page.Page.Locator("#trial-start").ClickAsync();
        await Expect(page.Page.Locator("#trial-sentence")).ToHaveTextAsync("Writing and reading with N = 3, W = QUORUM, R = QUORUM.");
        await page.Page.Locator("#trial-stop").ClickAsync();
        await Expect(page.Page.Locator("#trial-sentence")).ToHaveTextAsync(new Regex("^Stopped\\. "));
        await page.Page.Locator("#trial-measure").ClickAsync();
        await Expect(page.Page.Locator("#trial-sentence")).ToHaveTextAsync("The delays between the nodes of this cluster have been measured.");
    }

    [Theory]
    [InlineData("?n=5", "N is 5 in dc1, which has 3 nodes. Each copy needs its own node, so N can be at most 3 here.")]
    [InlineData("?n=3,3", "The setting has copies in data centre dc2, but this cluster has dc1 (3 nodes), so it cannot be tried here.")]
    public async Task A_trial_that_the_cluster_cannot_run_is_refused_with_a_reason(string query, string why)
    {
        await using var page = await console.OpenAsync(query);
        await page.UnfoldAsync("trial");
        await page.Page.Locator("#trial-start").ClickAsync();
        await Expect(page.Page.Locator("#trial-refusal")).ToHaveTextAsync(why);
        await PageChecks.AreRightAsync(page);
        await page.Page.Locator("#r-count").FocusAsync();
        await page.Page.Keyboard.PressAsync("Home");
        await Expect(page.Promise).ToHaveTextAsync("Eventual");
        await Expect(page.Page.Locator("#trial-refusal")).ToHaveCountAsync(0);
    }
}
