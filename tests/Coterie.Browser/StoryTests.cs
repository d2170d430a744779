using Coterie.Processes.Fixtures;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the player of recorded runs, on the Quorum page and as a standalone file. By default the browser asks for reduced motion.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class StoryTests(ConsoleInBrowser console)
{
    private const int TabletWidth = 768;

    /// <summary>A script that steps through every run of every setting, and lists where the display overflows or differs from the recording.</summary>
    private const string PlayAll = """
        () => {
          const player = document.querySelector("quorum-story"), wrong = [], tops = new Set();
          const find = selector => player.querySelector(selector);
          const texts = selector => [...player.querySelectorAll(selector)].map(e => e.textContent);
          for (const [key, runs] of Object.entries(quorumRuns)) {
            [..."nwr"].forEach((name, i) => player.setAttribute(name, key[i]));
            const pending = new Set(runs), plain = runs.filter(run => run[0] !== "k");
            const play = run => {
              pending.delete(run);
              for (; ; find("[data-do=next]").click()) {
                tops.add(Math.round(find("svg").getBoundingClientRect().top));
                if (find("[data-do=next]").ariaDisabled === "true") break;
              }
              const returned = run.includes("T@") ? "Read returns old “tea”" : run.includes("C@") ? "Read returns “coffee”" : run.includes("F@") ? "Read refused" : "Read";
              const answers = [...run.matchAll(/([tc])(\d)@/g)].sort((a, b) => a[2] - b[2]).map(m => (m[1] === "t" ? "tea" : "coffee"));
              const expected = [returned, ...answers, ...Array(+key[0]).fill(run.includes("X@") ? "tea" : "coffee")].join();
              const shown = [...texts(".story-result"), ...texts(".story-answer"), ...texts(".story-copy")].join();
              if (shown !== expected) wrong.push(`${key} ${run}: ${shown}`);
              for (const label of player.querySelectorAll(".story-label, .story-copy")) {
                if (label.lastChild.getBBox().width > label.firstChild.getBBox().width) wrong.push(`${key}: ${label.textContent} does not fit`);
              }
            };
            for (const run of plain) {
              play(run);
              find("[data-do=again]").click();
            }
            find("[data-do=kill]").click();
            for (let i = 0; i < +key[0]; i++) {
              find("[data-do=next]").click();
              play(runs.find(run => run.startsWith(`k${find(".is-dead").dataset.copy}`)));
              find("[data-do=again]").click();
            }
            find("[data-do=kill]").click();
            if (pending.size) wrong.push(`${key}: not played: ${[...pending]}`);
          }
          return tops.size === 1 ? wrong : [...wrong, `the picture jumps: ${[...tops]}`];
        }
        """;

    [Fact]
    public async Task With_R_and_W_of_one_a_read_is_stale_or_fresh_by_chance()
    {
        await using var page = await console.OpenAsync("?w=1&r=1");
        await Expect(page.Page.Locator(".story-copy")).ToHaveTextAsync(["tea", "tea", "tea"]);
        await Expect(page.Page.Locator(".may-be-old")).ToHaveTextAsync("Reads may be stale");

        await StepToAsync(page, "return");
        await Expect(page.Page.Locator(".story-copy.is-coffee")).ToHaveCountAsync(1);
        await Expect(page.Page.Locator(".story-answer")).ToHaveTextAsync("tea");
        await Expect(page.Page.Locator(".story-result")).ToHaveTextAsync("Read returns old “tea”");
        await page.PictureAsync("story-tea");

        await PressAsync(page, "Play again");
        await StepToAsync(page, "return");
        await Expect(page.Page.Locator(".story-result")).ToHaveTextAsync("Read returns “coffee”");
    }

    [Fact]
    public async Task A_write_goes_on_without_a_killed_node_and_its_hint_arrives_later()
    {
        await using var page = await console.OpenAsync();
        var second = page.Page.Locator("[data-copy='2']");

        // Force the click: the picture as a whole handles clicks, since its children are redrawn constantly.
        await second.ClickAsync(new() { Force = true });
        await StepToAsync(page, "return");
        await Expect(page.Page.Locator(".story-copy")).ToHaveTextAsync(["coffee", "down", "coffee"]);
        await StepToAsync(page, "back");
        await Expect(second).ToHaveTextAsync("tea");
        await StepToAsync(page, "hint");
        await Expect(second).ToHaveTextAsync("coffee");

        await PressAsync(page, "Raise W");
        await Expect(page.Page.Locator("[data-shows=w]")).ToHaveTextAsync("W = 3");
        await StepToAsync(page, "refuse");
        await Expect(page.Page.Locator(".story-caption")).ToHaveTextAsync("The write needs 3 copies and only 2 are up, so it is refused.");
    }

    [Fact]
    public async Task The_player_and_the_sliders_follow_each_other_and_a_setting_without_a_recording_says_so()
    {
        await using var page = await console.OpenAsync("?n=5");
        await page.Page.Locator("#n-0").PressAsync("ArrowRight");
        await Expect(page.Page.Locator(".story-caption")).ToContainTextAsync("This setting has no recording.");
        await Expect(page.Page.Locator(".story-picture")).ToBeHiddenAsync();

        await PressAsync(page, "Lower N");
        await Expect(page.Page.Locator(".story-copy")).ToHaveCountAsync(5);
        await Expect(page.Page.Locator(".dot")).ToHaveCountAsync(5);
    }

    [Fact]
    public async Task The_story_autoplays_at_normal_or_slow_speed_unless_reduced_motion_is_preferred()
    {
        using var directory = new TemporaryDirectory();
        await using var page = await OpenFileAsync(directory, ConsoleInBrowser.LaptopWidth);
        var player = page.Page.Locator("quorum-story");
        await page.Page.Clock.InstallAsync(new() { TimeDate = DateTime.UnixEpoch });
        await page.Page.Clock.PauseAtAsync(DateTime.UnixEpoch.AddDays(1));
        await PressAsync(page, "Play again");
        await page.Page.Clock.RunForAsync(20_000);
        Assert.Equal("start", await player.GetAttributeAsync("data-step"));

        await page.Page.EmulateMediaAsync(new() { ReducedMotion = ReducedMotion.NoPreference });
        await PressAsync(page, "Play again");
        await page.Page.Clock.RunForAsync(7_000);
        Assert.Equal("read", await player.GetAttributeAsync("data-step"));

        await PressAsync(page, "Slow motion");
        await page.Page.Clock.RunForAsync(7_000);
        Assert.Equal("write", await player.GetAttributeAsync("data-step"));
        Assert.Empty(page.BrowserErrors);
    }

    [Fact]
    public async Task The_downloaded_file_plays_every_recording_on_a_small_phone_without_a_network()
    {
        using var directory = new TemporaryDirectory();
        await using var page = await OpenFileAsync(directory, ConsoleInBrowser.PhoneWidth);
        await page.Page.SetViewportSizeAsync(ConsoleInBrowser.PhoneWidth, 640);
        await Expect(page.Page.Locator("quorum-story")).ToBeInViewportAsync(new() { Ratio = 1 });

        await PressAsync(page, "Raise R");
        await PressAsync(page, "Lower N");
        await PressAsync(page, "Lower N");
        await Expect(page.Page.Locator("[data-shows]")).ToHaveTextAsync(["N = 1", "W = 1", "R = 1"]);

        Assert.Empty(await page.Page.EvaluateAsync<string[]>(PlayAll));
        Assert.Empty(page.BrowserErrors);
        Assert.StartsWith("file:", Assert.Single(page.Requests), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ConsoleInBrowser.LaptopWidth)]
    [InlineData(TabletWidth)]
    [InlineData(ConsoleInBrowser.PhoneWidth)]
    public async Task The_fullest_picture_is_on_the_first_screen_and_looks_right_in_both_themes(int width)
    {
        await using var page = await console.OpenAsync("?n=5&w=1&r=5", width);
        await page.Page.SetViewportSizeAsync(width, 740);
        await Expect(page.Page.Locator(".story-picture")).ToBeInViewportAsync(new() { Ratio = 1 });
        await Expect(page.Page.Locator(".story-steps")).ToBeInViewportAsync(new() { Ratio = 1 });
        await StepToAsync(page, "return");
        await PageChecks.AreRightInBothThemesAsync(page, $"story-{width}", width);
    }

    [Fact]
    public async Task The_buttons_of_the_player_are_on_the_first_screen_of_a_small_phone()
    {
        await using var page = await console.OpenAsync("?w=1&r=1", ConsoleInBrowser.PhoneWidth);
        await page.Page.SetViewportSizeAsync(375, 667);
        Assert.InRange(await page.Page.Locator(".story-actions").EvaluateAsync<double>("buttons => buttons.getBoundingClientRect().bottom"), 0, 667);
        await PageChecks.AreRightAsync(page, "story-small-phone");
    }

    private static Task PressAsync(ConsolePage page, string name) => page.Page.GetByRole(AriaRole.Button, new() { Name = name }).PressAsync("Enter");

    private static async Task StepToAsync(ConsolePage page, string step)
    {
        while (await page.Page.Locator("quorum-story").GetAttributeAsync("data-step") != step)
        {
            Assert.Equal("false", await page.Page.Locator("[data-do=next]").GetAttributeAsync("aria-disabled"));
            await PressAsync(page, "Next step");
        }
    }

    /// <summary>Downloads the file from the console and opens it in a browser that is offline.</summary>
    private async Task<ConsolePage> OpenFileAsync(TemporaryDirectory directory, int width)
    {
        await using var source = await console.OpenAsync();
        var download = await source.Page.RunAndWaitForDownloadAsync(() => source.Page.GetByRole(AriaRole.Link, new() { Name = "one HTML file" }).ClickAsync());
        Assert.Equal("why-quorums.html", download.SuggestedFilename);
        var path = Path.Combine(directory.Path, download.SuggestedFilename);
        await download.SaveAsAsync(path);

        var page = await console.NewPageAsync(width);
        await page.Page.Context.SetOfflineAsync(true);
        await page.Page.GotoAsync(new Uri(path).AbsoluteUri);
        return page;
    }
}
