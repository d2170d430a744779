using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

[Collection(ConsoleInBrowser.Shared)]
public sealed class GuidesPageTests(ConsoleInBrowser console)
{
    /// <summary>A script that returns a drawing's smallest font size and the texts that leave its frame.</summary>
    private const string MeasureDrawing = """
        () => {
          const frame = document.documentElement.viewBox.baseVal;
          const texts = [...document.querySelectorAll("text")];
          const outside = texts.map(text => text.getBBox()).filter(box => box.x < 0 || box.x + box.width > frame.width);
          return [Math.min(...texts.map(text => parseFloat(getComputedStyle(text).fontSize))) / frame.width, outside.length];
        }
        """;

    [Fact]
    public async Task A_search_finds_words_in_the_text_of_the_guides_and_leads_to_their_section()
    {
        await using var page = await console.OpenAsync("docs", ConsoleInBrowser.PhoneWidth);
        var search = page.Page.GetByRole(AriaRole.Searchbox);
        Assert.Equal(1, await search.CountAsync());

        await search.FillAsync("merkle");
        await search.PressAsync("Enter");

        var first = page.Page.Locator("#found a").First;
        await Expect(first).ToHaveAttributeAsync("href", "docs/guide/repair#merkle-trees");
        await Expect(page.Page.Locator("#found mark").First).ToHaveTextAsync("Merkle");
        await Expect(search).ToBeFocusedAsync();
        await PageChecks.AreRightInBothThemesAsync(page, "guides-search", ConsoleInBrowser.PhoneWidth);

        await first.ClickAsync();
        await Expect(page.Page.Locator(".guide #merkle-trees")).ToBeInViewportAsync();
        await page.Page.GoBackAsync();
        await Expect(search).ToHaveValueAsync("merkle");
        await Expect(first).ToBeVisibleAsync();

        await search.FillAsync("<b>zebras</b>");
        await search.PressAsync("Enter");
        await Expect(page.Page.Locator("#searched")).ToHaveTextAsync("No section has “<b>zebras</b>”.");
    }

    [Fact]
    public async Task The_index_leads_to_Merkle_trees_whose_picture_is_legible_on_a_phone()
    {
        await using var page = await console.OpenAsync("docs", ConsoleInBrowser.PhoneWidth);
        var link = page.Page.GetByRole(AriaRole.Link, new() { Name = "Merkle" });
        Assert.Equal(1, await link.CountAsync());

        await link.ClickAsync();

        await Expect(page.Page.Locator(".guide #merkle-trees")).ToBeInViewportAsync();
        await Expect(page.Page.Locator(".guide img[alt*=Merkle]")).ToBeVisibleAsync();
        await using var drawing = await console.NewPageAsync();
        foreach (var picture in await page.Page.Locator(".guide img").AllAsync())
        {
            await Expect(picture).Not.ToHaveJSPropertyAsync("naturalWidth", 0);
            await drawing.Page.GotoAsync(console.Address + await picture.GetAttributeAsync("src"));
            var measured = await drawing.Page.EvaluateAsync<double[]>(MeasureDrawing);
            Assert.InRange(measured[0] * (await picture.BoundingBoxAsync())!.Width, 12, 20);
            Assert.Equal(0, measured[1]);
            foreach (var (scheme, paper) in new[] { (ColorScheme.Dark, "rgb(18, 24, 31)"), (ColorScheme.Light, "rgb(255, 255, 255)") })
            {
                await drawing.Page.EmulateMediaAsync(new() { ColorScheme = scheme });
                await Expect(drawing.Page.Locator(".paper")).ToHaveCSSAsync("fill", paper);
            }
        }

        await PageChecks.AreRightInBothThemesAsync(page, "guide-merkle", ConsoleInBrowser.PhoneWidth);
    }
}
