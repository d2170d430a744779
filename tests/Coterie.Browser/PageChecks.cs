using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace Coterie.Browser;

/// <summary>
/// Automated checks of a page's appearance: no clipped or overlapping text, no accessibility violations, no browser errors, and no requests
/// to other hosts.
/// </summary>
internal static class PageChecks
{
    /// <summary>A script that finds clipped or overlapping text in all elements that have their own text, including SVG.</summary>
    private const string FindCollisions = """
        () => {
          const shown = [...document.querySelectorAll("main *, header *")].filter(e => {
            const own = [...e.childNodes].some(n => n.nodeType === 3 && n.textContent.trim());
            const r = e.getBoundingClientRect();
            return own && r.width > 1 && r.height > 1 && !["OPTION", "TITLE"].includes(e.tagName) && !e.closest(".skip");
          });
          const name = e => e.tagName.toLowerCase() + "." + (e.getAttribute("class") ?? "") + " '" + e.textContent.trim().slice(0, 40) + "'";
          const found = [];
          for (const e of shown) {
            const r = e.getBoundingClientRect();
            const scrolls = e.closest("pre, .scroll, .rows");
            if (!scrolls && (r.left < -0.5 || r.right > innerWidth + 0.5)) found.push("outside: " + name(e));
            if (!scrolls && !(e instanceof SVGElement) && e.scrollWidth > e.clientWidth + 1 && getComputedStyle(e).display !== "inline" && e.tagName !== "SELECT") found.push("cut off: " + name(e));
          }
          const texts = shown.filter(e => !e.closest("pre")).flatMap(e => [...e.getClientRects()].map(r => ({ e, r }))).sort((a, b) => a.r.top - b.r.top);
          for (let i = 0; i < texts.length; i++) {
            const a = texts[i];
            for (let j = i + 1; j < texts.length && texts[j].r.top < a.r.bottom - 4; j++) {
              const b = texts[j];
              const x = Math.min(a.r.right, b.r.right) - Math.max(a.r.left, b.r.left);
              const y = Math.min(a.r.bottom, b.r.bottom) - b.r.top;
              if (x > 2 && y > 4 && !a.e.contains(b.e) && !b.e.contains(a.e)) found.push("on each other: " + name(a.e) + " and " + name(b.e));
            }
          }
          return found;
        }
        """;

    /// <summary>A script that lists axe's accessibility violations. If no rule passed, axe did not run, which is reported too.</summary>
    private const string FindViolations = """
        async rules => {
          const { violations, passes } = await axe.run(document, { resultTypes: ["violations"], runOnly: rules ?? undefined });
          const found = violations.map(v => `${v.id}: ${v.help}: ${v.nodes.map(n => n.html).join("; ")}`);
          return passes.length ? found : [...found, "no rule has passed"];
        }
        """;

    /// <summary>A script that finds tables, code and fields that overflow. An empty field is measured with its placeholder.</summary>
    private const string FindSideways = """
        () => [...document.querySelectorAll(".scroll, .code pre, input")].filter(e => {
          const hints = e.placeholder && !e.value;
          if (hints) e.value = e.placeholder;
          const wider = e.scrollWidth > e.clientWidth + 1;
          if (hints) e.value = "";
          return wider;
        }).map(e => e.outerHTML.slice(0, 160))
        """;

    private static readonly string[] RulesOfColours = ["color-contrast", "link-in-text-block"];

    /// <summary>The source of axe. The package's own runner opens a second page each time, and takes seven times as long.</summary>
    private static readonly string Axe = ReadAxe();

    public static IReadOnlyList<int> Widths { get; } = [ConsoleInBrowser.LaptopWidth, ConsoleInBrowser.TabletWidth, ConsoleInBrowser.PhoneWidth];

    public static string Name(int width, ColorScheme scheme) =>
        $"{width switch { ConsoleInBrowser.PhoneWidth => "phone", ConsoleInBrowser.TabletWidth => "tablet", _ => "laptop" }}-{(scheme == ColorScheme.Dark ? "dark" : "light")}";

    /// <param name="picture">The name of the screenshot to save.</param>
    public static async Task AreRightAsync(ConsolePage page, string picture)
    {
        await page.PictureAsync(picture);
        await AreRightAsync(page);
    }

    /// <summary>Checks the page in the light and the dark system theme. The dark pass runs only axe's colour rules.</summary>
    public static async Task AreRightInBothThemesAsync(ConsolePage page, string name, int width)
    {
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            await page.Page.EmulateMediaAsync(new() { ColorScheme = scheme });
            await page.PictureAsync($"{name}-{Name(width, scheme)}");
            await AreRightAsync(page, scheme == ColorScheme.Dark ? RulesOfColours : null);
        }
    }

    public static async Task NothingScrollsSidewaysAsync(ConsolePage page) => Assert.Empty(await page.Page.EvaluateAsync<string[]>(FindSideways));

    public static Task AreRightAsync(ConsolePage page) => AreRightAsync(page, rules: null);

    private static async Task AreRightAsync(ConsolePage page, string[]? rules)
    {
        Assert.Empty(await page.Page.EvaluateAsync<string[]>(FindCollisions));
        Assert.True(await page.Page.EvaluateAsync<bool>("document.scrollingElement.scrollWidth <= innerWidth"), "the page scrolls sideways");
        if (await page.Page.EvaluateAsync<bool>("window.axe === undefined"))
        {
            await page.Page.EvaluateAsync(Axe);
        }

        Assert.Empty(await page.Page.EvaluateAsync<string[]>(FindViolations, rules));
        Assert.Empty(page.BrowserErrors);
        Assert.All(page.Requests, address => Assert.StartsWith(page.Address, address, StringComparison.Ordinal));
    }

    private static string ReadAxe()
    {
        using var script = typeof(AxeResult).Assembly.GetManifestResourceStream("Deque.AxeCore.Commons.Resources.axe.min.js")!;
        using var reader = new StreamReader(script);
        return reader.ReadToEnd() + "; null";
    }
}
