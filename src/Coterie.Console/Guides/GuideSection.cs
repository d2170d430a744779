using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Coterie.WebConsole.Guides;

/// <summary>The text of a guide from one heading to the next, without its markup.</summary>
/// <param name="Address">The link to the section.</param>
/// <param name="Title">The title of the guide.</param>
/// <param name="Heading">The section's heading, which for the first is the title.</param>
internal sealed record GuideSection(string Address, string Title, string Heading, string Text)
{
    /// <param name="page">One of <see cref="GuideFiles.Pages"/>. Each begins with a heading.</param>
    public static IEnumerable<GuideSection> Of(string page)
    {
        var blocks = GuideHtml.Parse(page).Descendants<LeafBlock>().ToList();
        foreach (var (place, block) in blocks.Index().Where(static one => one.Item is HeadingBlock))
        {
            yield return new GuideSection(
                place == 0 ? page : $"{page}#{block.GetAttributes().Id}",
                TextOf(blocks[0]),
                TextOf(block),
                string.Join(' ', blocks.Skip(place + 1).TakeWhile(static next => next is not HeadingBlock).Select(TextOf)).TrimEnd());
        }
    }

    private static string TextOf(LeafBlock block) => block is CodeBlock
        ? block.Lines.ToString()
        : string.Concat(block.Inline?.Descendants().Select(static inline => inline switch
        {
            LiteralInline literal => literal.Content.ToString(),
            CodeInline code => code.Content,
            HtmlEntityInline entity => entity.Transcoded.ToString(),
            LineBreakInline => " ",
            _ => "",
        }) ?? []);
}
