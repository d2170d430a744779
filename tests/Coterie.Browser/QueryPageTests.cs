using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>End-to-end tests of the CQL query page.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class QueryPageTests(ConsoleInBrowser console)
{
    private const int Rows = 25;
    private const int TriesMax = 10;

    private const string Ask = """
        async statement => {
          const token = document.querySelector("meta[name=coterie-token]").content;
          const answer = await fetch("/api/query", {
            method: "POST",
            headers: { "X-Coterie-Token": token, "Content-Type": "application/json" },
            body: JSON.stringify({ statement }),
          });
          return answer.ok ? "" : await answer.text();
        }
        """;

    [Fact]
    public async Task A_statement_is_completed_and_run_by_keyboard_and_the_replica_report_is_drawn()
    {
        await using var page = await OpenAsync(console, "completed");
        await ClearAsync(page);
        await page.Page.Keyboard.TypeAsync("sel");
        await Expect(page.Page.Locator("#suggestion-0")).ToContainTextAsync("SELECT");
        await page.Page.Keyboard.PressAsync("ArrowDown");
        await Expect(Statement(page)).ToHaveAttributeAsync("aria-activedescendant", "suggestion-0");
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(Statement(page)).ToHaveValueAsync("SELECT");
        await Expect(Statement(page)).ToBeFocusedAsync();

        await page.Page.Keyboard.TypeAsync(" v FROM completed.t WHERE id = 7");
        await Expect(page.Page.Locator("#suggestions li")).ToHaveCountAsync(0);
        await Expect(page.Page.Locator(".drawn")).ToHaveTextAsync("SELECT v FROM completed.t WHERE id = 7");
        await Expect(Statement(page)).ToHaveValueAsync("SELECT v FROM completed.t WHERE id = 7");
        await page.Page.Keyboard.PressAsync("Control+Enter");

        await Expect(page.Page.Locator(".result td")).ToHaveTextAsync("row 7");
        await Expect(page.Page.Locator(".replica-vote")).ToHaveCountAsync(3);
        await Expect(page.Page.Locator(".vote")).ToContainTextAsync("of 3 replicas were asked. 2 answers were needed");
        Assert.Equal(["node1", "node2", "node3"], (await page.Page.Locator(".replica-vote .who b").AllInnerTextsAsync()).Order(StringComparer.Ordinal));
        await Expect(page.Page.Locator(".result p").First).ToHaveTextAsync(new Regex("^node[123] answered in "));
        Assert.InRange(await page.Page.Locator(".replica-vote .bar-fresh").CountAsync(), 2, 3);
        await Expect(Statement(page)).ToBeFocusedAsync();
    }

    [Theory]
    [InlineData(ConsoleInBrowser.LaptopWidth)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task Suggestions_do_not_shift_the_layout_and_the_selected_one_is_visible(int width)
    {
        await using var page = await console.OpenAsync("query", width);
        await ClearAsync(page);
        await Expect(page.Page.Locator(".drawn")).ToHaveTextAsync("");
        var before = (await page.Page.Locator("#run").BoundingBoxAsync())!.Y;

        await page.Page.Keyboard.PressAsync("Control+Space");
        await Expect(page.Page.Locator("#suggestion-3")).ToBeVisibleAsync();
        await page.Page.Keyboard.PressAsync("ArrowUp");

        await Expect(page.Page.Locator("#suggestions li:last-child[aria-selected=true]")).ToBeInViewportAsync(new() { Ratio = 0.9f });
        Assert.Equal(before, (await page.Page.Locator("#run").BoundingBoxAsync())!.Y);
        await PageChecks.AreRightAsync(page, $"query-many-suggestions-{PageChecks.Name(width, ColorScheme.Light)}");
    }

    [Fact]
    public async Task Results_are_paged_by_keyboard()
    {
        await using var page = await OpenAsync(console, "paged");
        await page.Page.Locator("#page-size").SelectOptionAsync("10");
        await RunAsync(page, "SELECT id FROM paged.t");
        var seen = new List<string>();
        foreach (var (number, rows) in new[] { (1, 10), (2, 10), (3, 5) })
        {
            await Expect(page.Page.Locator(".result")).ToContainTextAsync($"{rows} rows on page {number}.");
            seen.AddRange(await page.Page.Locator(".result td").AllInnerTextsAsync());
            if (number < 3)
            {
                await page.Page.Locator("#next-page").FocusAsync();
                await page.Page.Keyboard.PressAsync("Enter");
            }
        }

        await Expect(page.Page.Locator("#next-page")).ToHaveCountAsync(0);
        Assert.Equal(Enumerable.Range(0, Rows), seen.Select(int.Parse).Order());
    }

    [Fact]
    public async Task A_new_page_is_shown_from_its_top_and_the_previous_one_can_be_shown_again()
    {
        await using var page = await OpenAsync(console, "back", ConsoleInBrowser.PhoneWidth);
        await page.Page.SetViewportSizeAsync(ConsoleInBrowser.PhoneWidth, 400);
        await page.Page.Locator("#page-size").SelectOptionAsync("10");
        await RunAsync(page, "SELECT id, a_long_name FROM back.t");
        await Expect(page.Page.Locator(".result")).ToContainTextAsync("on page 1.");
        var first = await page.Page.Locator(".result td").AllInnerTextsAsync();

        foreach (var (button, number) in new[] { ("#next-page", 2), ("#next-page", 3), ("#previous-page", 2), ("#previous-page", 1) })
        {
            await page.Page.Locator(button).ClickAsync();
            await Expect(page.Page.Locator(".result")).ToContainTextAsync($"on page {number}.");
            await Expect(page.Page.Locator(".result tbody tr").First).ToBeInViewportAsync();
        }

        Assert.Equal(first, await page.Page.Locator(".result td").AllInnerTextsAsync());
        await Expect(page.Page.Locator("#previous-page")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task The_statement_and_its_settings_are_kept_across_pages_and_a_reload()
    {
        const string Kept = "SELECT key FROM system.local";
        await using var page = await console.OpenAsync("query");
        await Statement(page).FillAsync(Kept);
        await page.Page.Locator("#level").SelectOptionAsync("ALL");
        foreach (var name in new[] { "API", "Query" })
        {
            await page.Page.Locator("header nav").GetByRole(AriaRole.Link, new() { Name = name }).ClickAsync();
            await Expect(page.Page.Locator("h1")).ToHaveTextAsync(name);
        }

        await Expect(Statement(page)).ToHaveValueAsync(Kept);
        await Expect(page.Page.Locator(".drawn")).ToHaveTextAsync(Kept);

        await page.GoAsync("query");
        await Expect(page.Page.Locator(".drawn")).ToHaveTextAsync(Kept);
        await page.Page.Locator("#run").ClickAsync();
        await Expect(page.Page.Locator(".asked")).ToHaveTextAsync($"At ALL: {Kept}");
        Assert.Empty(page.BrowserErrors);
    }

    [Fact]
    public async Task A_long_text_is_read_and_copied_whole_and_null_differs_from_its_name()
    {
        var text = $"{new string('a', 499)}👨‍👩‍👧  two\nlines \\n {new string('z', 1_485)}";
        await using var page = await OpenAsync(console, "cells", ConsoleInBrowser.PhoneWidth);
        await DoAsync(page, $"INSERT INTO cells.t (id, v) VALUES (100, '{text}')");
        await DoAsync(page, "INSERT INTO cells.t (id, v) VALUES (101, 'null')");
        var cells = page.Page.Locator(".result td");

        await RunAsync(page, "SELECT v, a_long_name FROM cells.t WHERE id = 101");
        await Expect(cells).ToHaveTextAsync(["null", "null (no value)"]);
        await Expect(cells.Last.Locator(".null")).ToHaveCSSAsync("font-style", "italic");
        await PageChecks.AreRightAsync(page, "query-null-phone-light");

        await RunAsync(page, "SELECT v FROM cells.t WHERE id = 100");
        await Expect(cells.Locator(".value")).ToHaveTextAsync($"{new string('a', 499)}…");
        await cells.GetByRole(AriaRole.Button, new() { Name = "Show all 2,000 characters" }).PressAsync("Enter");
        await Expect(cells.Locator(".value")).ToContainTextAsync("zzz");
        Assert.Equal(text, await cells.Locator(".value").InnerTextAsync());
        Assert.Equal(text, await page.CopyAsync(cells.Locator("[data-copy]")));
        await PageChecks.NothingScrollsSidewaysAsync(page);
        await PageChecks.AreRightAsync(page, "query-long-phone-light");
    }

    /// <summary>At ONE a replica needs no bound. At ALL it needs one, and a bound is never 0.</summary>
    [Fact]
    public async Task A_read_accepts_an_age_and_the_page_says_which_way_it_took()
    {
        await using var page = await OpenAsync(console, "aged");
        await page.Page.Locator("#level").SelectOptionAsync("ALL");
        await page.Page.GetByLabel("Accepted age").FillAsync("0s");
        await RunAsync(page, "SELECT v FROM aged.t WHERE id = 1");
        await Expect(page.Page.Locator(".way")).ToContainTextAsync("This was an ordinary read at ALL.");

        await page.Page.Locator("#level").SelectOptionAsync("ONE");
        await page.Page.GetByLabel("Accepted age").FillAsync("2min");
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Page.Locator(".way")).ToContainTextAsync("One replica answered alone, within the accepted age of 2min.");
        await Expect(page.Page.Locator(".vote")).ToContainTextAsync("asked no other");
        await Expect(page.Page.Locator(".result td")).ToHaveTextAsync("row 1");
        await PageChecks.AreRightAsync(page, "query-age-laptop-light");

        await page.Page.GetByLabel("Accepted age").FillAsync("soon");
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Page.Locator(".ask #problem")).ToContainTextAsync("such as 2min");
        await Expect(page.Page.Locator(".result")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task A_syntax_error_is_shown_with_its_position_and_the_statement_can_be_fixed()
    {
        await using var page = await console.OpenAsync("query");
        await RunAsync(page, "SELECT key\nFRM system.local");
        await Expect(page.Page.GetByRole(AriaRole.Alert).Filter(new() { HasText = "SyntaxError" })).ToContainTextAsync("line 2:");
        Assert.Equal("FRM system.local\n^", (await page.Page.Locator(".place").TextContentAsync())!.TrimEnd());

        await RunAsync(page, "SELECT key FROM system.local");
        await Expect(page.Page.Locator(".result td")).ToHaveTextAsync("local");
        await Expect(page.Page.Locator("#problem")).ToHaveCountAsync(0);
    }

    [Fact]
    [Long]
    public async Task A_node_that_dies_during_a_query_is_reported_and_the_next_node_answers()
    {
        await using var own = new ConsoleInBrowser();
        await own.InitializeAsync();
        await using var page = await OpenAsync(own, "lost");
        await RunAsync(page, "SELECT v FROM lost.t WHERE id = 1");
        await Expect(page.Page.Locator(".replica-vote")).ToHaveCountAsync(3);

        // Node 1 cannot reach a quorum while the others are paused, and is killed while it waits.
        own.Pause("node2");
        own.Pause("node3");
        await RunAsync(page, "SELECT v FROM lost.t WHERE id = 2");
        await Expect(page.Page.Locator("#run")).ToHaveTextAsync("Asking…");
        own.Kill("node1");
        await Expect(page.Page.Locator("#problem")).ToContainTextAsync("NodeLost");
        await Expect(page.Page.Locator("#run")).ToHaveTextAsync("Run");
        await page.PictureAsync("query-lost-laptop-light");

        own.Resume("node2");
        own.Resume("node3");
        await DoAsync(page, "SELECT v FROM lost.t WHERE id = 2");
        await RunAsync(page, "SELECT v FROM lost.t WHERE id = 2");
        await Expect(page.Page.Locator(".result td")).ToHaveTextAsync("row 2");
        await Expect(page.Page.Locator(".replica-vote")).ToHaveCountAsync(3);
        await Expect(page.Page.Locator(".replica-vote .bar-fresh")).ToHaveCountAsync(2);
        Assert.Empty(page.BrowserErrors);
    }

    [Theory]
    [InlineData(ConsoleInBrowser.LaptopWidth)]
    [InlineData(ConsoleInBrowser.TabletWidth)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task The_page_looks_right_with_results_suggestions_and_an_error(int width)
    {
        await using var page = await OpenAsync(console, "looks", width);
        await page.Page.Locator("#page-size").SelectOptionAsync("10");
        await RunAsync(page, "SELECT id, v, a_long_name FROM looks.t WHERE /* three rows */ id IN (1, 2, 3)");
        await Expect(page.Page.Locator(".replica-vote")).ToHaveCountAsync(3);
        await PageChecks.AreRightInBothThemesAsync(page, "query-vote", width);

        await RunAsync(page, "SELECT id, v, a_long_name FROM looks.t");
        await Expect(page.Page.Locator("#next-page")).ToBeVisibleAsync();
        await PageChecks.AreRightInBothThemesAsync(page, "query-page", width);

        await RunAsync(page, "SELECT id FROM looks.t WHERE a_name_that_is_not_there_and_is_much_too_long_for_one_line_of_a_telephone ~ 1");
        await Expect(page.Page.Locator(".place")).ToBeVisibleAsync();
        await PageChecks.AreRightInBothThemesAsync(page, "query-error", width);

        await ClearAsync(page);
        await page.Page.Keyboard.TypeAsync("SELECT * FROM looks.");
        await Expect(page.Page.Locator("#suggestion-0")).ToContainTextAsync("looks.t");
        await page.Page.Keyboard.PressAsync("ArrowDown");
        await Expect(page.Page.Locator("#suggestion-0")).ToHaveAttributeAsync("aria-selected", "true");
        await PageChecks.AreRightInBothThemesAsync(page, "query-suggestions", width);
    }

    [Theory]
    [InlineData(ConsoleInBrowser.TabletWidth)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task An_answer_is_read_without_scrolling_sideways(int width)
    {
        await using var page = await OpenAsync(console, "narrow", width);
        foreach (var (statement, column) in new[]
        {
            ("SELECT * FROM system.local", "tokens"),
            ("SELECT id, writetime(a_long_name), a_long_name AS a_column_whose_name_is_longer_than_a_phone_is_wide FROM narrow.t WHERE id = 1", "a_column_whose"),
            ("SELECT * FROM system_schema.tables WHERE keyspace_name = 'none'", "gc_grace_seconds"),
        })
        {
            await RunAsync(page, statement);
            await Expect(page.Page.Locator(".rows thead")).ToContainTextAsync(column);
            await PageChecks.NothingScrollsSidewaysAsync(page);
            await PageChecks.AreRightAsync(page);
        }
    }

    private static ILocator Statement(ConsolePage page) => page.Page.Locator("#statement");

    /// <summary>Opens the query page, and creates the keyspace with a table <c>t</c> and some rows.</summary>
    internal static async Task<ConsolePage> OpenAsync(ConsoleInBrowser console, string keyspace, int width = ConsoleInBrowser.LaptopWidth)
    {
        var page = await console.OpenAsync("query", width);
        await DoAsync(page, $"CREATE KEYSPACE IF NOT EXISTS {keyspace} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 3}}");
        await DoAsync(page, $"CREATE TABLE IF NOT EXISTS {keyspace}.t (id int PRIMARY KEY, v text, a_long_name text)");
        var inserts = Enumerable.Range(0, Rows).Select(id =>
            $"INSERT INTO {keyspace}.t (id, v, a_long_name) VALUES ({id}, 'row {id}', 'a value of row {id} that is longer than a column of a telephone')");
        await DoAsync(page, $"BEGIN UNLOGGED BATCH {string.Join("; ", inserts)}; APPLY BATCH");
        return page;
    }

    private static async Task ClearAsync(ConsolePage page)
    {
        await Statement(page).FocusAsync();
        await page.Page.Keyboard.PressAsync("Control+A");
        await page.Page.Keyboard.PressAsync("Delete");
        await Expect(Statement(page)).ToHaveValueAsync("");
    }

    /// <summary>Enters a statement and runs it by keyboard.</summary>
    internal static async Task RunAsync(ConsolePage page, string statement)
    {
        await Statement(page).FillAsync(statement);
        await Expect(page.Page.Locator(".drawn")).ToHaveTextAsync(statement);
        await page.Page.Keyboard.PressAsync("Control+Enter");
    }

    /// <summary>Runs a statement through the API, with retries: a cluster that just started or lost a node may refuse it.</summary>
    internal static async Task DoAsync(ConsolePage page, string statement)
    {
        var problem = "";
        for (var tries = 0; tries < TriesMax; tries++)
        {
            problem = await page.Page.EvaluateAsync<string>(Ask, statement);
            if (problem.Length == 0)
            {
                return;
            }
        }

        Assert.Fail(problem);
    }
}
