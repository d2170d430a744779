using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests how the repair page shows the columns that are stored as several cells.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class RepairRowTests(ConsoleInBrowser console)
{
    private const string CounterCells = """
        async () => {
          const [left, right] = (await (await fetch("api/repair")).json()).nodes.map(node => node.id);
          const row = await (await fetch(`api/repair/row?table=elements.counts&left=${left}&right=${right}&partition=61`)).json();
          return [row.left, row.right].flatMap(version => version?.cells ?? []).map(cell => `${cell.name} ${cell.value}`);
        }
        """;

    private static readonly string[] Statements =
    [
        "CREATE KEYSPACE IF NOT EXISTS elements WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
        "CREATE TYPE IF NOT EXISTS elements.place (city text, zip int)",
        "CREATE TABLE IF NOT EXISTS elements.counts (id text PRIMARY KEY, visits counter)",
        "CREATE TABLE IF NOT EXISTS elements.t (id text PRIMARY KEY, a set<text>, b list<int>, c map<int, text>, d place, note text)",
        "INSERT INTO elements.t (id, a, b, c, d, note) "
            + "VALUES ('a', {'blue', 'gone', 'red'}, [7, 5, 7], {-1: 'one'}, {city: 'Oslo', zip: 150}, 'tea')",
        "UPDATE elements.t SET a = a - {'gone'} WHERE id = 'a'",
        "UPDATE elements.counts SET visits = visits + 42 WHERE id = 'a'",
    ];

    [Fact]
    public async Task A_row_shows_the_elements_of_its_collections_the_fields_of_its_type_and_the_value_of_its_counter()
    {
        await using var page = await console.OpenAsync("repair", ConsoleInBrowser.PhoneWidth);
        await Expect(page.Page.Locator(".nodes-line .chip.good")).ToHaveCountAsync(3);
        foreach (var statement in Statements)
        {
            await QueryPageTests.DoAsync(page, statement);
        }

        // Only the note is to differ, so every replica must have the rest first.
        await page.Page.Locator("#table").FillAsync("elements.t");
        await page.Page.Locator("#compare").ClickAsync();
        await page.Page.Locator("#repair").ClickAsync();
        await Expect(page.Page.Locator("#outcome")).ToContainTextAsync("Repaired");
        using var client = new HttpClient();
        using var written = await client.PostAsJsonAsync(
            $"http://{await NodeAddresses.AdminOfAsync(page, "node3")}/lab/diverge",
            new { keyspace = "elements", table = "t", key = "a", column = "note", value = "coffee" },
            TestContext.Current.CancellationToken);
        written.EnsureSuccessStatusCode();

        await page.Page.Locator("#compare").ClickAsync();

        await Expect(page.Page.Locator("#row .copy")).ToHaveCountAsync(2);
        string[] same = ["blue", "deleted", "red", "7", "5", "7", "one", "Oslo", "150"];
        Assert.Equal([.. same, "tea", .. same, "coffee"], await page.Page.Locator("#row .value").AllTextContentsAsync());
        Assert.Equal(
            ["a[blue]", "a[gone]", "a[red]", "b[…]", "b[…]", "b[…]", "c[-1]", "d.city", "d.zip", "note"],
            await page.Page.Locator("#row .copy").First.Locator("dt").AllTextContentsAsync());
        await PageChecks.AreRightAsync(page, "repair-elements-phone");

        // The counter was written to a quorum, which includes one of any two nodes.
        Assert.Contains("visits 42", await page.Page.EvaluateAsync<string[]>(CounterCells));

        await page.Page.Locator("#repair").ClickAsync();
        await Expect(page.Page.Locator("#row .value")).ToHaveTextAsync([.. same, "coffee", .. same, "coffee"]);
    }
}
