using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the console of a cluster that requires login.</summary>
public sealed class LoginTests : IAsyncLifetime
{
    private readonly ConsoleInBrowser _console = new() { NeedsLogin = true };

    public ValueTask InitializeAsync() => _console.InitializeAsync();

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    public async Task A_session_has_its_roles_permissions_until_it_ends()
    {
        var (root, password) = _console.FirstRole;
        await using var page = await _console.NewPageAsync();
        await page.Page.GotoAsync(_console.Address + "lab");
        await Expect(page.Page).ToHaveURLAsync(new Regex("/login"));
        await PageChecks.AreRightInBothThemesAsync(page, "login", ConsoleInBrowser.LaptopWidth);
        await LogInAsync(page, root, password);

        // The login redirected to the requested page, and the lab can write.
        await page.Page.Locator("#writes").ClickAsync();
        await Expect(page.Page.Locator("#writes")).ToHaveTextAsync("Stop the writes");
        await page.Page.Locator("#writes").ClickAsync();
        await page.GoAsync("query");
        await AskAsync(page, "CREATE ROLE ben WITH LOGIN = true AND PASSWORD = 'ben'");

        await using var other = await _console.NewPageAsync(ConsoleInBrowser.PhoneWidth);
        await other.Page.GotoAsync(_console.Address + "query");
        await PageChecks.AreRightAsync(other);
        await LogInAsync(other, "ben", "ben");
        await Expect(other.Page.GetByRole(AriaRole.Link, new() { Name = "Lab" })).ToHaveCountAsync(0);
        await AskAsync(other, "SELECT * FROM coterie_check.ready");
        await Expect(other.Page.Locator("#problem")).ToContainTextAsync("User ben has no SELECT permission");
        await PageChecks.AreRightAsync(other);

        // Logging out in one page also sends the session's other open page to the login form.
        var second = await other.Page.Context.NewPageAsync();
        await second.GotoAsync(_console.Address);
        await second.GetByRole(AriaRole.Button, new() { Name = "Log out" }).ClickAsync();
        await Expect(second).ToHaveURLAsync(new Regex("/login"));
        await Expect(other.Page).ToHaveURLAsync(new Regex("/login"));
        Assert.Empty(page.BrowserErrors);

        // A page whose session has ended while it had no connection asks for a login, and the next user does not see its statement.
        await page.DisconnectAsync();
        await page.Page.Context.ClearCookiesAsync();
        await page.ReconnectAsync();
        await LogInAsync(page, "ben", "ben");
        await Expect(page.Page.Locator("#statement")).ToHaveValueAsync("SELECT * FROM system.local");
    }

    [Fact]
    [Long]
    public async Task The_menu_keeps_to_one_line_and_the_charts_and_the_API_page_work_after_a_login()
    {
        var (root, password) = _console.FirstRole;
        await using var page = await _console.NewPageAsync();
        await page.Page.GotoAsync(_console.Address + "metrics?filter=cql_requests");
        await LogInAsync(page, root, password);
        await Expect(page.Page.Locator("#trend-disk .trend-plot .trend-line")).ToHaveCountAsync(3);

        await page.GoAsync("api-docs");
        await page.Page.Locator("#route-query .route-head").ClickAsync();
        await page.Page.Locator("#route-query .route-try").ClickAsync();
        await Expect(page.Page.Locator("#route-query .route-status")).ToHaveTextAsync("200 OK");
        await Expect(page.Page.Locator("#route-query-curl")).ToContainTextAsync($"--user '{root}'");

        foreach (var width in new[] { ConsoleInBrowser.TabletWidth, 880, 960, 1060, ConsoleInBrowser.LaptopWidth })
        {
            await page.Page.SetViewportSizeAsync(width, 900);
            Assert.Equal(1, await page.Page.EvaluateAsync<int>("new Set([...document.querySelectorAll('header nav a')].map(link => link.offsetTop)).size"));
            await PageChecks.AreRightAsync(page);
        }
    }

    private static async Task LogInAsync(ConsolePage page, string name, string password)
    {
        await page.Page.Locator("#name").FillAsync(name);
        await page.Page.Locator("#password").FillAsync(password);
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Page.Locator("[data-live=yes]")).ToBeVisibleAsync();
    }

    private static async Task AskAsync(ConsolePage page, string statement)
    {
        await page.Page.Locator("#statement").FillAsync(statement);
        await page.Page.Locator("#run").ClickAsync();
        await Expect(page.Page.Locator("#result-title, #problem")).ToBeVisibleAsync();
    }
}
