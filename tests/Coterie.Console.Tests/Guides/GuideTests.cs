using System.Net;
using System.Text.RegularExpressions;
using Coterie.WebConsole.Guides;
using Coterie.WebConsole.Tests.Http;

namespace Coterie.WebConsole.Tests.Guides;

public sealed partial class GuideTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_page_links_to_guides_and_every_link_from_there_on_reaches_its_heading()
    {
        await using var console = await ConsoleOverSocket.StartAsync();
        string[] pages = ["", "lab", "cluster", "repair", "query", "schema", "metrics", "api-docs"];
        var read = new Dictionary<string, string>();
        var links = new Queue<(string From, string To)>(pages.Select(static page => ("the menu", page)));
        var broken = new List<string>();
        while (links.TryDequeue(out var link))
        {
            var address = link.To.Split('#')[0];
            if (!read.TryGetValue(address, out var html))
            {
                using var answer = await console.Client.GetAsync(console.Address($"/{address}"), Cancel);
                read[address] = html = answer.IsSuccessStatusCode || address == "lab" ? await answer.Content.ReadAsStringAsync(Cancel) : "";
                foreach (Match found in GuideLink().Matches(html))
                {
                    links.Enqueue((address, found.Groups[1].Value));
                }
            }

            if (html.Length == 0
                || (link.To.Split('#') is [_, var heading] && !html.Contains($" id=\"{heading}\"", StringComparison.Ordinal)))
            {
                broken.Add($"{link.From} → {link.To}");
            }
        }

        Assert.Empty(broken);
        Assert.Contains("docs/guide/three-nets.svg", read.Keys);
        Assert.Empty(GuideFiles.Pages.Except(read.Keys));
    }

    [Theory]
    [InlineData("", "quorum")]
    [InlineData("cluster", "cluster")]
    [InlineData("repair", "repair")]
    [InlineData("query", "query")]
    [InlineData("schema", "query#browsing-the-schema")]
    [InlineData("metrics", "metrics")]
    [InlineData("api-docs", "api")]
    public async Task A_page_links_to_the_guide_that_describes_it(string page, string guide)
    {
        await using var console = await ConsoleOverSocket.StartAsync();

        var html = await console.Client.GetStringAsync(console.Address($"/{page}"), Cancel);

        Assert.Contains($"href=\"docs/guide/console/{guide}\">About this page", html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_index_opens_with_a_path_for_newcomers() => Assert.Equal(
        ["docs/guide/console", "docs/guide/tables", "docs/guide/dotnet", "docs/guide/deploy", "docs/guide/troubleshooting"],
        (await LinksOfIndexAsync()).Take(5));

    [Fact]
    public async Task The_index_lists_every_entry_page()
    {
        var entryPages = GuideFiles.Pages.Where(static page => page.Split('/') is [_, _] or [_, "guide", _]);

        Assert.Empty(entryPages.Except(await LinksOfIndexAsync()));
    }

    [Fact]
    public void No_guide_has_inline_code_or_links_to_a_file_that_the_console_lacks() => Assert.All(GuideFiles.Pages, static page =>
    {
        var html = GuideHtml.Of(page);
        Assert.DoesNotMatch("<script|<style|<[^>]* style=", html);
        Assert.DoesNotMatch("<[^>]* (href|src)=\"(?!docs/|assets/why-quorums|https://)", html);
    });

    [Fact]
    public void A_link_into_the_source_becomes_text_that_names_the_place() =>
        Assert.Contains("(in the source, at samples/Shop)", GuideHtml.Of("docs/guide/dotnet"), StringComparison.Ordinal);

    [Theory]
    [InlineData("/docs/nothing")]
    [InlineData("/docs/guide/repair.md")]
    [InlineData("/docs/guide/console-lab.png")]
    public async Task A_guide_that_does_not_exist_is_not_found(string path)
    {
        await using var console = await ConsoleOverSocket.StartAsync();
        using var answer = await console.Client.GetAsync(console.Address(path), Cancel);
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        Assert.Contains("There is no such page", await answer.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    private static async Task<IEnumerable<string>> LinksOfIndexAsync()
    {
        await using var console = await ConsoleOverSocket.StartAsync();
        var html = await console.Client.GetStringAsync(console.Address("/docs"), Cancel);
        return GuideLink().Matches(html).Select(static link => link.Groups[1].Value).Where(static address => address != "docs");
    }

    [GeneratedRegex("(?:href|src)=\"(docs[^\"]*)\"")]
    private static partial Regex GuideLink();
}
