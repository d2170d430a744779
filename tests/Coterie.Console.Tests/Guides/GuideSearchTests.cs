using Bunit;
using Coterie.WebConsole.Guides;

namespace Coterie.WebConsole.Tests.Guides;

public sealed class GuideSearchTests : BunitContext
{
    [Fact]
    public void Every_guide_is_searched_and_every_section_has_the_address_of_its_heading() => Assert.All(GuideFiles.Pages, static page =>
    {
        var (sections, html) = (GuideSection.Of(page).ToList(), GuideHtml.Of(page));
        Assert.Equal(page, sections[0].Address);
        Assert.All(
            sections.Skip(1), section => Assert.Contains($" id=\"{section.Address.Split('#')[1]}\"", html, StringComparison.Ordinal));
    });

    [Theory]
    [InlineData("FINGERPRINT  neighbouring", "docs/guide/repair#merkle-trees")]
    [InlineData("Hints:…", "docs/guide/repair")]
    [InlineData("shop.cart --dry-run", "docs/guide/repair#comparing-replicas-now")]
    public void Words_are_found_in_any_case_and_order_in_paragraphs_tables_and_code(string query, string address) =>
        Assert.Contains(address, new GuideSearch(query).Find().Select(static section => section.Address));

    [Theory]
    [InlineData("", "")]
    [InlineData("  ", "")]
    [InlineData("zebras merkle", "No section has “zebras merkle”.")]
    [InlineData("(?<[\\", "No section has “(?<[\\”.")]
    public void A_search_without_results_lists_nothing(string query, string sentence)
    {
        var results = Search(query);

        Assert.Equal(sentence, results.Find("#searched").TextContent);
        Assert.Empty(results.FindAll("li"));
    }

    [Fact]
    public void The_query_and_the_list_are_limited()
    {
        Assert.Equal("A search can have at most 100 characters.", Search(new string('e', 101)).Find("#searched").TextContent);

        var results = Search("e");
        Assert.EndsWith("the first 30; add a word to get fewer.", results.Find("#searched").TextContent, StringComparison.Ordinal);
        Assert.Equal(30, results.FindAll("li").Count);
    }

    private IRenderedComponent<GuideResults> Search(string query) =>
        Render<GuideResults>(parameters => parameters.Add(static results => results.Query, query));
}
