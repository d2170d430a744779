using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the API page against a real cluster.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class ApiPageTests(ConsoleInBrowser console)
{
    [Fact]
    public async Task A_route_is_opened_filled_in_and_tried_by_keyboard()
    {
        await using var page = await console.OpenAsync("schema");
        await page.Page.GetByRole(AriaRole.Link, new() { Name = "API", Exact = true }).ClickAsync();
        await Expect(page.Page.GetByRole(AriaRole.Heading, new() { Name = "API", Level = 1 })).ToBeFocusedAsync();

        await page.Page.Locator("#route-quorum .route-head").PressAsync("Enter");
        await Expect(page.Page.Locator("#route-quorum-n")).ToBeVisibleAsync();
        await page.Page.Keyboard.PressAsync("Tab");
        await page.Page.Keyboard.TypeAsync("3,3");
        await page.Page.Keyboard.PressAsync("Enter");

        await Expect(page.Page.Locator(".route-status")).ToHaveTextAsync("200 OK");
        await Expect(page.Page.Locator("#route-quorum-curl")).ToHaveTextAsync($"curl '{page.Address}api/quorum?n=3,3'");
        Assert.True(await page.Page.EvaluateAsync<bool>(
            "async () => JSON.stringify(JSON.parse(document.getElementById('route-quorum-answer').textContent)) === JSON.stringify(await (await fetch('api/quorum?n=3,3')).json())"));
        Assert.Empty(page.BrowserErrors);
    }

    [Theory]
    [InlineData(ConsoleInBrowser.LaptopWidth)]
    [InlineData(768)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task A_route_that_writes_is_tried_with_the_token_of_the_page_and_nothing_is_cut_off(int width)
    {
        await using var page = await console.OpenAsync("api-docs", width);
        await page.Page.Locator("#route-act .route-head").ClickAsync();
        await page.Page.Locator("#route-query .route-head").ClickAsync();
        await page.Page.Locator("#route-query").GetByRole(AriaRole.Button, new() { Name = "Try it (this writes)" }).ClickAsync();

        await Expect(page.Page.Locator("#route-query .route-status")).ToHaveTextAsync("200 OK");
        await Expect(page.Page.Locator("#route-query-answer")).ToContainTextAsync("\"name\": \"release_version\"");
        await PageChecks.AreRightInBothThemesAsync(page, $"api-{width}", width);
    }
}
