using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the schema page against a real cluster.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class SchemaPageTests(ConsoleInBrowser console)
{
    private const string Ask = """
        async statement => (await fetch("api/query", {
          method: "POST",
          headers: { "X-Coterie-Token": document.querySelector("meta[name=coterie-token]").content },
          body: JSON.stringify({ statement }),
        })).text()
        """;

    [Fact]
    public async Task A_table_is_found_and_shown_and_its_CQL_recreates_it()
    {
        await using var page = await console.OpenAsync("schema");
        await Expect(page.Page.Locator("[data-keyspace=system_schema]")).ToBeVisibleAsync();
        await AskAsync(page, "CREATE KEYSPACE IF NOT EXISTS seen WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}");
        await AskAsync(page, "DROP TABLE IF EXISTS seen.\"Carts\"");
        await AskAsync(
            page,
            "CREATE TABLE seen.\"Carts\" (id int, at timestamp, note text STATIC, items map<text, int>, PRIMARY KEY (id, at)) "
            + "WITH CLUSTERING ORDER BY (at DESC) AND comment = 'it''s a cart'");

        await page.Page.Locator("#again").ClickAsync();
        await Expect(page.Page.Locator(".keyspaces").First.Locator("[data-keyspace=seen]")).ToBeVisibleAsync();
        await Expect(page.Page.Locator(".keyspaces h2")).ToHaveTextAsync(["Your keyspaces", "Created by Coterie's tools", "System"]);
        Assert.InRange((await page.Page.Locator(".keyspace:has([data-keyspace=seen])").BoundingBoxAsync())!.Height, 0, 48);
        await page.PictureAsync("schema-all-laptop-light");

        await page.Page.Locator("#filter").FillAsync("seen.cart");
        await Expect(page.Page.Locator("#found")).ToHaveTextAsync("1 table found");
        await page.Page.Locator("[data-table='seen.Carts']").FocusAsync();
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Page.Locator(".schema-table tbody tr")).ToHaveTextAsync(["idintpartition key", "attimestampclustering, descending", "notetextstatic", "itemsmap<text, int>regular"]);
        await Expect(page.Page.Locator("[data-table='seen.Carts']")).ToHaveAttributeAsync("aria-expanded", "true");
        await PageChecks.AreRightAsync(page);
        await page.PictureAsync("schema-laptop-light");

        var cql = await page.Page.Locator(".schema-table .code code").TextContentAsync();
        await AskAsync(page, "DROP TABLE seen.\"Carts\"");
        await page.Page.Locator("#again").ClickAsync();
        await Expect(page.Page.Locator("#found")).ToHaveTextAsync("0 tables found");
        await AskAsync(page, cql!);
        await page.Page.Locator("#again").ClickAsync();
        await Expect(page.Page.Locator(".schema-table .code code")).ToHaveTextAsync(cql!);
    }

    [Fact]
    public async Task The_CQL_of_a_table_makes_its_types_its_index_and_its_comment_again()
    {
        const string Comment = "it's the first line\nand \\n is no third";
        await using var page = await console.OpenAsync("schema");
        await AskAsync(page, "CREATE KEYSPACE anew WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await AskAsync(page, "CREATE TYPE anew.\"Zip\" (code int)");
        await AskAsync(page, "CREATE TYPE anew.address (street text, zip frozen<\"Zip\">)");
        await AskAsync(page, "CREATE TABLE anew.people (id int PRIMARY KEY, name text, homes list<frozen<address>>) "
            + $"WITH comment = '{Comment.Replace("'", "''", StringComparison.Ordinal)}'");
        await AskAsync(page, "CREATE INDEX by_name ON anew.people (name)");
        var before = await DescribeAsync();
        await page.GoAsync("schema?filter=anew.people");
        await page.Page.Locator(".tables .opener").ClickAsync();
        var table = await page.Page.Locator(".schema-table .code code").TextContentAsync();
        var keyspace = await page.Page.Locator(".keyspace > .code code").TextContentAsync();
        await PageChecks.AreRightAsync(page, "schema-types-laptop-light");

        await AskAsync(page, "DROP KEYSPACE anew");
        foreach (var statement in table!.Split("\n\n").Prepend(keyspace!))
        {
            await AskAsync(page, statement);
        }

        Assert.Equal(before, await DescribeAsync());
        Assert.Contains(Comment.Replace("'", "''", StringComparison.Ordinal), table, StringComparison.Ordinal);

        Task<string> DescribeAsync() =>
            page.Page.EvaluateAsync<string>($"async text => JSON.stringify(JSON.parse(await ({Ask})(text)).rows)", "DESCRIBE anew");
    }

    [Theory]
    [InlineData(ConsoleInBrowser.LaptopWidth, ColorScheme.Dark)]
    [InlineData(ConsoleInBrowser.PhoneWidth, ColorScheme.Light)]
    [InlineData(ConsoleInBrowser.PhoneWidth, ColorScheme.Dark)]
    public async Task Nothing_is_cut_off_and_everything_is_accessible(int width, ColorScheme scheme)
    {
        await using var page = await console.OpenAsync("schema?filter=coterie_check", width, scheme);
        await page.Page.Locator("[data-table='coterie_check.ready']").ClickAsync();
        await Expect(page.Page.Locator(".schema-table .code")).ToBeVisibleAsync();
        await PageChecks.AreRightAsync(page);
        await page.PictureAsync($"schema-{(width == ConsoleInBrowser.PhoneWidth ? "phone" : "laptop")}-{(scheme == ColorScheme.Dark ? "dark" : "light")}");
    }

    [Fact]
    public async Task The_names_of_columns_are_not_broken_on_a_phone()
    {
        await using var page = await console.OpenAsync("schema", ConsoleInBrowser.PhoneWidth);
        await AskAsync(page, "CREATE KEYSPACE IF NOT EXISTS pocket WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await AskAsync(
            page,
            "CREATE TABLE IF NOT EXISTS pocket.orders (id int, at timestamp, delivery_addresses map<text, frozen<list<text>>>, "
            + "PRIMARY KEY (id, at)) WITH CLUSTERING ORDER BY (at DESC)");
        await page.GoAsync("schema?filter=pocket.orders");
        await page.Page.Locator(".tables .opener").ClickAsync();
        await Expect(page.Page.Locator(".schema-table")).ToContainTextAsync("delivery_addresses");

        Assert.Empty(await page.Page.EvaluateAsync<string[]>("""
            () => [...document.querySelectorAll(".schema-table tbody th")].filter(cell => {
              const text = new Range();
              text.selectNodeContents(cell);
              return text.getClientRects().length > 1;
            }).map(cell => cell.textContent)
            """));
        await PageChecks.NothingScrollsSidewaysAsync(page);
        await PageChecks.AreRightAsync(page, "schema-columns-phone-light");
    }

    private static async Task AskAsync(ConsolePage page, string statement) =>
        Assert.Contains("\"rows\":[]", await page.Page.EvaluateAsync<string>(Ask, statement), StringComparison.Ordinal);
}
