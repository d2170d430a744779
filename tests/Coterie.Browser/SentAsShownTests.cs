using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>A page sends what its fields show when the button is pressed, and never what they held before.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class SentAsShownTests(ConsoleInBrowser console)
{
    /// <summary>The second text is as long as the editor allows, and each of its characters takes six bytes in JSON.</summary>
    [Theory]
    [InlineData(1, 'あ', 11_000)]
    [InlineData(2, '\u0001', 16_320)]
    public async Task A_long_pasted_statement_runs_instead_of_the_previous_one(int id, char letter, int count)
    {
        await using var page = await IncrementAsync(id);
        await page.Page.Locator("#statement").FillAsync($"INSERT INTO sent.t (id, v) VALUES ({100 + id}, '{new string(letter, count)}')");
        await page.Page.Locator("#run").ClickAsync();
        await Expect(page.Page.Locator(".asked")).ToContainTextAsync("INSERT INTO sent.t");

        await QueryPageTests.RunAsync(page, $"SELECT v FROM sent.t WHERE id = {100 + id}");
        await Expect(page.Page.Locator(".result td")).ToContainTextAsync($"Show all {count / 1000},{count % 1000:000} characters");
        await WasIncrementedOnceAsync(page, id);
        Assert.Empty(page.BrowserErrors);
    }

    /// <summary>The first click has incremented the counter, and its answer has come before the second.</summary>
    [Fact]
    public async Task The_second_click_of_a_double_click_runs_nothing()
    {
        await using var page = await IncrementAsync(31);
        await page.Page.Locator("#run").HoverAsync();
        await page.Page.Mouse.DownAsync(new() { ClickCount = 2 });
        await page.Page.Mouse.UpAsync(new() { ClickCount = 2 });
        await WasIncrementedOnceAsync(page, 31);
    }

    [Fact]
    public async Task After_a_paste_that_was_too_long_the_previous_statement_does_not_run()
    {
        await using var page = await IncrementAsync(3);
        await page.Page.Locator("#statement").FillAsync(new string('あ', 20_000));
        await Expect(page.Page.Locator("#limit-said")).ToBeVisibleAsync();
        await page.Page.Keyboard.PressAsync("Control+Enter");
        await page.Page.Locator("#run").ClickAsync();
        await WasIncrementedOnceAsync(page, 3);
    }

    [Fact]
    public async Task A_statement_that_was_typed_without_a_connection_is_refused_and_runs_once_there_is_one()
    {
        const string Typed = "SELECT v FROM sent.t WHERE id = 4";
        await using var page = await IncrementAsync(4);
        await page.DisconnectAsync();
        await page.Page.Locator("#statement").FillAsync(Typed);
        await page.Page.Locator("#level").SelectOptionAsync("ALL");
        await page.Page.Locator("#run").ClickAsync();
        await Expect(page.Page.Locator(".not-sent")).ToBeVisibleAsync();
        await Expect(page.Page.Locator("#statement")).Not.ToHaveCSSAsync("color", "rgba(0, 0, 0, 0)");
        await page.PictureAsync("query-offline-laptop-light");

        await page.ReconnectAsync();
        await Expect(page.Page.Locator(".drawn")).ToHaveTextAsync(Typed);
        await page.Page.Locator("#run").ClickAsync();
        await Expect(page.Page.Locator(".result td")).ToHaveTextAsync("row 4");
        await Expect(page.Page.Locator(".asked")).ToHaveTextAsync($"At ALL: {Typed}");
        await Expect(page.Page.Locator(".not-sent")).ToBeHiddenAsync();
        await WasIncrementedOnceAsync(page, 4);
    }

    [Fact]
    public async Task The_API_page_sends_the_body_that_it_shows_and_marks_an_answer_to_an_earlier_one()
    {
        await using var page = await console.OpenAsync("api-docs");
        var route = page.Page.Locator("#route-query");
        await route.Locator(".route-head").ClickAsync();
        await page.CopyAsync(route.Locator("[data-copy]"));

        // The server does not hear of this change, as when the connection has broken and the browser has not noticed yet.
        await route.Locator("textarea").EvaluateAsync(
            "(area, body) => area.value = body", """{"statement": "SELECT key AS shown FROM system.local"}""");
        await route.Locator(".route-try").ClickAsync();
        await Expect(route.Locator(".route-status")).ToHaveTextAsync("200 OK");
        await Expect(route.Locator(".route-answer")).ToContainTextAsync("shown");

        await route.Locator("textarea").FillAsync("{}");
        await Expect(route.Locator(".route-status")).ToHaveTextAsync("Before your change: 200 OK");
        await Expect(route.Locator("[data-copy]")).ToHaveTextAsync("Copy the curl line");
    }

    private static async Task WasIncrementedOnceAsync(ConsolePage page, int id)
    {
        await QueryPageTests.RunAsync(page, $"SELECT n FROM sent.counts WHERE id = {id}");
        await Expect(page.Page.Locator(".result td")).ToHaveTextAsync("1");
    }

    private async Task<ConsolePage> IncrementAsync(int id)
    {
        var page = await QueryPageTests.OpenAsync(console, "sent");
        await QueryPageTests.DoAsync(page, "CREATE TABLE IF NOT EXISTS sent.counts (id int PRIMARY KEY, n counter)");
        await QueryPageTests.RunAsync(page, $"UPDATE sent.counts SET n = n + 1 WHERE id = {id}");
        await Expect(page.Page.Locator(".result")).ToContainTextAsync("done");
        return page;
    }
}
