using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>The keyboard's focus survives an action, whatever the action does to the pressed button.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class FocusTests(ConsoleInBrowser console)
{
    /// <summary>Makes a change to the page, and waits until the browser has rendered it, which is when it drops the focus.</summary>
    private const string Change = """
        async ([id, change]) => {
          const button = document.getElementById(id);
          if (change.startsWith("<")) button.outerHTML = change;
          else if (change === "remove") button.remove();
          else button.toggleAttribute(change);
          await new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve)));
        }
        """;

    private const string Buttons = """
        () => document.body.insertAdjacentHTML("beforeend", `<p id="place"><button id="a">A</button><button id="b">B</button></p>`)
        """;

    [Fact]
    public async Task A_button_that_is_disabled_while_it_works_keeps_the_focus()
    {
        await using var page = await QueryPageTests.OpenAsync(console, "focus");
        await page.Page.Locator("#page-size").SelectOptionAsync("10");
        await QueryPageTests.RunAsync(page, "SELECT id FROM focus.t");
        await page.Page.Locator("#next-page").PressAsync("Enter");
        await Expect(page.Page.Locator(".result")).ToContainTextAsync("on page 2.");
        await Expect(page.Page.Locator("#next-page")).ToBeFocusedAsync();

        // The last page has no such button, so Tab goes on from where it was.
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Page.Locator(".result")).ToContainTextAsync("on page 3.");
        await Expect(page.Page.Locator(".pager")).ToBeFocusedAsync();
        await page.Page.Keyboard.PressAsync("Tab");
        await Expect(page.Page.Locator("#previous-page")).ToBeFocusedAsync();
    }

    [Fact]
    public async Task The_focus_follows_a_button_that_is_disabled_hidden_replaced_or_removed_unless_the_user_has_moved_it()
    {
        await using var page = await console.OpenAsync("api-docs");
        await page.Page.EvaluateAsync(Buttons);
        await page.Page.Locator("#a").FocusAsync();
        foreach (var (id, change, focused) in new[]
        {
            ("a", "disabled", "place"), ("a", "disabled", "a"),
            ("a", "hidden", "place"), ("a", "hidden", "a"),
            ("a", "<button id='x'>X</button><button id='a'>A</button>", "a"),
            ("a", "<button id='c' disabled>C</button>", "place"), ("c", "disabled", "c"),
            ("c", "remove", "place"), ("x", "<button id='c'>C</button>", "c"),
        })
        {
            await page.Page.EvaluateAsync(Change, new[] { id, change });
            Assert.Equal((id, change, focused), (id, change, await page.Page.EvaluateAsync<string>("document.activeElement.id")));
        }

        await page.Page.EvaluateAsync(Change, (string[])["c", "disabled"]);
        await page.Page.Keyboard.PressAsync("Tab");
        await page.Page.EvaluateAsync(Change, (string[])["c", "disabled"]);
        await Expect(page.Page.Locator("#b")).ToBeFocusedAsync();
        Assert.Null(await page.Page.Locator("#place").GetAttributeAsync("tabindex"));
    }
}
