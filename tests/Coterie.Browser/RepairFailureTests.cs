using Coterie.Processes.Fixtures;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

[Collection(FaultyConsole.Shared)]
public sealed class RepairFailureTests(FaultyConsole console)
{
    private const string Repair = """
        async () => {
          const headers = { "X-Coterie-Token": document.querySelector("meta[name=coterie-token]").content };
          const answer = await fetch("api/repair/run?table=alone.t", { method: "POST", headers });
          return `${answer.status} ${await answer.text()}`;
        }
        """;

    [Fact]
    public async Task With_both_peers_dead_a_repair_fails_on_the_page_in_the_API_and_in_the_command()
    {
        await using var page = await console.OpenAsync("repair");
        await QueryPageTests.DoAsync(
            page, "CREATE KEYSPACE IF NOT EXISTS alone WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await QueryPageTests.DoAsync(page, "CREATE TABLE IF NOT EXISTS alone.t (id int PRIMARY KEY)");
        await page.Page.Locator("#table").FillAsync("alone.t");
        await page.Page.Locator("#compare").ClickAsync();
        await Expect(page.Page.Locator("#seen")).ToContainTextAsync("the same on both");
        await page.ActAsync("node2", "kill");
        await page.ActAsync("node3", "kill");

        await page.Page.Locator("#repair").PressAsync("Enter");

        await Expect(page.Page.Locator(".look .alert").First).ToContainTextAsync("node2");
        await Expect(page.Page.Locator("#repair")).ToBeEnabledAsync();
        Assert.DoesNotMatch("Repaired|the same on both", await page.Page.Locator(".look").InnerTextAsync());
        await Expect(page.Page.Locator("#steps + .alert")).ToContainTextAsync("The repair failed");
        await Expect(page.Page.Locator("#repair")).ToBeFocusedAsync();
        await PageChecks.AreRightAsync(page, "repair-failed");

        Assert.StartsWith("""503 {"problem":"The repair failed""", await page.Page.EvaluateAsync<string>(Repair), StringComparison.Ordinal);
        var command = await CoterieCommand.RunAsync("repair", "alone.t", "--contact", $"{await NodeAddresses.AdminOfAsync(page, "node1")}");
        Assert.Equal(1, command.ExitCode);
    }
}
