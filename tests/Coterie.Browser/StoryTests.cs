using Coterie.Processes.Fixtures;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>Tests the player of recorded runs, on the Quorum page and as a standalone file. By default the browser asks for reduced motion.</summary>
[Collection(ConsoleInBrowser.Shared)]
public sealed class StoryTests(ConsoleInBrowser console)
{
    private const int TabletWidth = 768;

    /// <summary>A script that steps through every chapter and run, and lists where the display overflows or differs from the run.</summary>
    private const string PlayAll = """
        () => {
          const player = document.querySelector("quorum-story"), wrong = [], tops = new Set();
          const find = selector => player.querySelector(selector);
          const texts = selector => [...player.querySelectorAll(selector)].map(e => e.textContent);

          // Returns what the last recorded step shows. The worst cases that follow it are checked on the way.
          const play = name => {
            for (let shown; ; find("[data-do=next]").click()) {
              tops.add(Math.round(find("svg").getBoundingClientRect().top));
              if (/undefined|NaN/.test(player.innerHTML)) wrong.push(`${name}, ${player.dataset.step}: a value is missing`);
              for (const label of player.querySelectorAll(".story-label, .story-copy")) {
                if (label.lastChild.getBBox().width > label.firstChild.getBBox().width)
                  wrong.push(`${name}: ${label.textContent} does not fit`);
              }
              if (find(".story-span")) checkWorstCase(name);
              else shown = [...texts(".story-result"), ...texts(".story-answer"), ...texts(".story-copy")].join();
              if (find("[data-do=next]").ariaDisabled === "true") return shown;
            }
          };
          const checkWorstCase = name => {
            const [w, r] = texts(".story-span").map(words => +words.at(-1)), copies = texts(".story-copy");
            const meets = copies.slice(-r).includes("coffee");
            if (copies.filter(copy => copy === "coffee").length !== w || meets !== !!find(".story-shared")
              || meets !== find(".story-result").textContent.includes("always")) wrong.push(`${name}: W = ${w}, R = ${r} shows ${copies}`);
          };
          for (const chapter of player.querySelectorAll("[data-do=chapter]")) {
            chapter.click();
            play(chapter.textContent);
          }
          find("[data-do=chapter][value='1']").click();
          for (const [key, runs] of Object.entries(storyRuns.quorum)) {
            player.setAttribute("setting", key);
            find("[data-do=choice]:last-child").click();
            for (const run of runs) {
              const shown = play(key);
              const returned = run.includes("T@") ? "Read returns old “tea”" : run.includes("C@") ? "Read returns “coffee”" : run.includes("F@") ? "Read refused" : "Read";
              const answers = [...run.matchAll(/([tc])(\d)@/g)].sort((a, b) => a[2] - b[2]).map(m => (m[1] === "t" ? "tea" : "coffee"));

              // A stale run ends on its read.
              const told = run.split("T@")[0];
              const copies = [..."12345".slice(0, key[0])].map(copy => (new RegExp(`[wph]${copy}`).test(told) ? "coffee"
                : told.includes(`k${copy}`) && !told.includes("b") ? "down" : "tea"));
              if (shown !== [returned, ...answers, ...copies].join()) wrong.push(`${key} ${run}: ${shown}`);
              find("[data-do=again]").click();
            }
          }
          return tops.size === 1 ? wrong : [...wrong, `the picture jumps: ${[...tops]}`];
        }
        """;

    private const string Quorums = "2 R + W > N";

    [Fact]
    public async Task With_R_and_W_of_one_a_read_is_stale_or_fresh_by_chance()
    {
        await using var page = await console.OpenAsync();
        await PressAsync(page, Quorums);
        await Expect(page.Page.Locator(".story-copy")).ToHaveTextAsync(["tea", "tea", "tea"]);

        await StepToAsync(page, "return");
        await Expect(page.Page.Locator(".story-copy.is-coffee")).ToHaveCountAsync(1);
        await Expect(page.Page.Locator(".story-answer")).ToHaveTextAsync("tea");
        await Expect(page.Page.Locator(".story-result")).ToHaveTextAsync("Read returns old “tea”");
        await page.PictureAsync("story-tea");

        await StepToAsync(page, "equal");
        await Expect(page.Page.Locator(".story-result")).ToHaveTextAsync("2 + 1 ≤ 3: may get “tea”");
        await StepToAsync(page, "meet");
        await Expect(page.Page.Locator(".story-result")).ToHaveTextAsync("2 + 2 > 3: always “coffee”");
        await Expect(page.Page.Locator("[data-do=next]")).ToHaveAttributeAsync("aria-disabled", "true");
        await PageChecks.AreRightAsync(page, "story-worst-case");

        await PressAsync(page, "Play again");
        await StepToAsync(page, "return");
        await Expect(page.Page.Locator(".story-result")).ToHaveTextAsync("Read returns “coffee”");
    }

    [Fact]
    public async Task A_write_goes_on_without_a_killed_node_and_its_hint_arrives_later()
    {
        await using var page = await console.OpenAsync();
        var copies = page.Page.Locator(".story-copy");
        await PressAsync(page, Quorums);
        await PressAsync(page, "A node is down");
        await StepToAsync(page, "return");
        await Expect(copies).ToHaveTextAsync(["down", "coffee", "coffee"]);
        await StepToAsync(page, "back");
        await Expect(copies.First).ToHaveTextAsync("tea");
        await StepToAsync(page, "hint");
        await Expect(copies.First).ToHaveTextAsync("coffee");

        await PressAsync(page, "Too few are up");
        await StepToAsync(page, "refuse");
        await Expect(page.Page.Locator(".story-caption")).ToHaveTextAsync("The write needs 3 copies and only 2 are up, so it is refused.");
    }

    [Fact]
    public async Task The_setting_of_the_page_is_a_choice_if_it_has_a_recording()
    {
        await using var page = await console.OpenAsync("?n=5");
        await PressAsync(page, Quorums);
        await PressAsync(page, "This page’s setting");
        await Expect(page.Page.Locator(".story-copy")).ToHaveCountAsync(5);

        await page.Page.Locator("#n-0").PressAsync("ArrowRight");
        await Expect(page.Page.Locator("[data-do=choice]")).ToHaveCountAsync(5);
        await Expect(page.Page.Locator(".story-copy")).ToHaveCountAsync(3);
    }

    [Fact]
    public async Task The_leader_and_repair_chapters_end_on_what_their_recordings_hold()
    {
        await using var page = await console.OpenAsync();
        await StepToAsync(page, "continue");
        await Expect(page.Page.Locator(".story-bar.is-waiting").First).ToBeVisibleAsync();
        await StepToAsync(page, "end");
        await Expect(page.Page.Locator(".story-bar.is-waiting")).ToHaveCountAsync(0);
        await Expect(page.Page.Locator(".story-node.is-leader"))
            .ToHaveTextAsync(await page.Page.EvaluateAsync<string>("storyRuns.leader.successor"));

        await PressAsync(page, "3 Read repair");
        await StepToAsync(page, "compare");
        await Expect(page.Page.Locator(".story-copy")).ToHaveTextAsync(["tea", "coffee", "tea"]);
        await StepToAsync(page, "return");
        await Expect(page.Page.Locator(".story-copy")).ToHaveTextAsync(["coffee", "coffee", "coffee"]);

        await PressAsync(page, "4 Merkle trees");
        await StepToAsync(page, "end");
        var hashes = await page.Page.EvaluateAsync<string>("storyRuns.merkle.hashes.toLocaleString('en-US')");
        await Expect(page.Page.Locator(".story-result")).ToHaveTextAsync($"{hashes} hashes, 1 row sent");
    }

    [Fact]
    public async Task The_cart_shows_which_tags_each_deletion_names_and_why_each_row_stays_or_goes()
    {
        await using var page = await console.OpenAsync();
        ILocator Texts(string cart) => page.Page.Locator($"[data-cart='{cart}'] text");
        await PressAsync(page, "5 The cart");
        await StepToAsync(page, "heal6");
        await Expect(Texts("laptop addWins")).ToHaveTextAsync(["milk, tag a", "tea, tag b", "delete tags a, b", "sugar, tag d"]);
        await Expect(Texts("phone addWins")).ToHaveTextAsync(["milk, tag a", "tea, tag b", "coffee, tag c", "delete tag a"]);
        await PageChecks.AreRightAsync(page, "story-cart-split");

        await StepToAsync(page, "kept");
        await Expect(page.Page.Locator("[data-cart='merged ordinary'] .is-lost")).ToContainTextAsync("coffee");
        await Expect(page.Page.Locator("[data-cart='merged ordinary'] .story-text"))
            .ToContainTextAsync(["before", "before", "before", "after"]);
        await Expect(page.Page.Locator("[data-cart='merged addWins'] .story-text"))
            .ToHaveTextAsync(["a is deleted: gone", "b is deleted: gone", "c is not deleted: stays", "d is not deleted: stays"]);
        await PageChecks.AreRightAsync(page, "story-cart");
    }

    [Fact]
    public async Task The_late_order_lands_behind_the_cursor_by_time_and_ahead_of_the_cursor_by_number()
    {
        await using var page = await console.OpenAsync();
        ILocator Texts(string reader) => page.Page.Locator($"[data-reader={reader}] .story-label");
        async Task<bool> IsBehindAsync(string reader) => await TopAsync(reader, "coffee") < await TopAsync(reader, "cursor");
        async Task<float> TopAsync(string reader, string text) =>
            (await Texts(reader).Filter(new() { HasText = text }).BoundingBoxAsync())!.Y;
        await PressAsync(page, "6 The feed");
        await StepToAsync(page, "number");
        Assert.Equal((true, false), (await IsBehindAsync("byTime"), await IsBehindAsync("byFeed")));

        await StepToAsync(page, "last");
        await Expect(page.Page.Locator("[data-reader=byTime] .is-lost")).ToContainTextAsync("coffee");
        await Expect(page.Page.Locator("[data-reader=byTime] .story-tick")).ToHaveCountAsync(3);
        await Expect(page.Page.Locator("[data-reader=byFeed] .story-tick")).ToHaveCountAsync(4);
        await Expect(Texts("byFeed")).ToHaveTextAsync(["#1 tea", "#2 milk", "#3 coffee", "#4 sugar", "cursor #4"]);
        await PageChecks.AreRightAsync(page, "story-feed");
    }

    [Fact]
    public async Task The_story_autoplays_at_normal_or_slow_speed_unless_reduced_motion_is_preferred()
    {
        using var directory = new TemporaryDirectory();
        await using var page = await OpenFileAsync(directory, ConsoleInBrowser.LaptopWidth);
        var player = page.Page.Locator("quorum-story");
        await page.Page.Clock.InstallAsync(new() { TimeDate = DateTime.UnixEpoch });
        await page.Page.Clock.PauseAtAsync(DateTime.UnixEpoch.AddDays(1));
        await PressAsync(page, Quorums);
        await page.Page.Clock.RunForAsync(20_000);
        Assert.Equal("start", await player.GetAttributeAsync("data-step"));

        await page.Page.EmulateMediaAsync(new() { ReducedMotion = ReducedMotion.NoPreference });
        await PressAsync(page, "A stale read");
        await page.Page.Clock.RunForAsync(8_500);
        Assert.Equal("read", await player.GetAttributeAsync("data-step"));

        await PressAsync(page, "Slow motion");
        await page.Page.Clock.RunForAsync(8_500);
        Assert.Equal("write", await player.GetAttributeAsync("data-step"));
        Assert.Empty(page.BrowserErrors);
    }

    [Fact]
    public async Task A_pause_holds_the_picture_in_the_middle_of_a_step_and_play_goes_on_from_there()
    {
        using var directory = new TemporaryDirectory();
        await using var page = await OpenFileAsync(directory, ConsoleInBrowser.LaptopWidth);
        var (player, pause) = (page.Page.Locator("quorum-story"), page.Page.Locator("[data-do=pause]"));
        await page.Page.Clock.InstallAsync(new() { TimeDate = DateTime.UnixEpoch });
        await page.Page.Clock.PauseAtAsync(DateTime.UnixEpoch.AddDays(1));
        await page.Page.EmulateMediaAsync(new() { ReducedMotion = ReducedMotion.NoPreference });
        await PressAsync(page, Quorums);
        while (await player.GetAttributeAsync("data-step") != "write")
        {
            await page.Page.Clock.RunForAsync(400);
        }

        await PressAsync(page, "Pause");
        var held = await page.Page.Locator(".story-picture").InnerHTMLAsync();
        await page.Page.Clock.RunForAsync(20_000);
        Assert.Equal(held, await page.Page.Locator(".story-picture").InnerHTMLAsync());
        await Expect(pause).ToHaveAccessibleNameAsync("Play");
        await Expect(pause).ToBeFocusedAsync();

        await page.Page.Keyboard.PressAsync("Space");
        await page.Page.Clock.RunForAsync(500);
        Assert.Equal("write", await player.GetAttributeAsync("data-step"));
        Assert.NotEqual(held, await page.Page.Locator(".story-picture").InnerHTMLAsync());
        await page.Page.Clock.RunForAsync(90_000);
        await Expect(page.Page.Locator("[data-do=next]")).ToHaveAttributeAsync("aria-disabled", "true");
        await Expect(pause).ToHaveAccessibleNameAsync("Play");

        // Neither another speed nor another setting of the page ends a pause.
        await PressAsync(page, "Play again");
        await PressAsync(page, "Pause");
        await PressAsync(page, "Slow motion");
        await player.EvaluateAsync("player => player.setAttribute('setting', '311')");
        await page.Page.Clock.RunForAsync(20_000);
        Assert.Equal("start", await player.GetAttributeAsync("data-step"));
        Assert.Empty(page.BrowserErrors);
    }

    [Fact]
    public async Task The_downloaded_file_plays_every_recording_on_a_small_phone_without_a_network()
    {
        using var directory = new TemporaryDirectory();
        await using var page = await OpenFileAsync(directory, ConsoleInBrowser.PhoneWidth);
        await page.Page.SetViewportSizeAsync(ConsoleInBrowser.PhoneWidth, 640);
        await Expect(page.Page.Locator("quorum-story")).ToBeInViewportAsync(new() { Ratio = 1 });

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
        await PressAsync(page, Quorums);
        await PressAsync(page, "This page’s setting");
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
