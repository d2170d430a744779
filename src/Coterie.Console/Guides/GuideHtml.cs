using Coterie.WebConsole.Http;
using Coterie.WebConsole.Quorum;
using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Extensions.Tables;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Coterie.WebConsole.Guides;

/// <summary>Renders a guide as HTML whose links work inside the console. Markdig is loaded when the first guide is opened.</summary>
internal static class GuideHtml
{
    /// <summary>Headings get the ids that the guides' links use. Raw HTML is shown as text.</summary>
    private static readonly MarkdownPipeline Pipeline =
        new MarkdownPipelineBuilder().UsePipeTables().UseAutoIdentifiers(AutoIdentifierOptions.GitHub).DisableHtml().Build();

    /// <param name="page">One of <see cref="GuideFiles.Pages"/>.</param>
    public static MarkdownDocument Parse(string page) => Markdown.Parse(GuideFiles.Read(page + GuideFiles.Markdown), Pipeline);

    /// <inheritdoc cref="Parse"/>
    public static string Of(string page)
    {
        var path = page + GuideFiles.Markdown;
        var document = Parse(page);
        foreach (var link in document.Descendants<LinkInline>().ToList())
        {
            Resolve(link, new Uri($"file:///{path}"));
        }

        // An aligned column would need a style attribute, which the content security policy forbids.
        foreach (var column in document.Descendants<Table>().SelectMany(static table => table.ColumnDefinitions))
        {
            column.Alignment = null;
        }

        // Tables and code may be wider than the screen, and a keyboard can only scroll what it can focus.
        return document.ToHtml(Pipeline)
            .Replace("<table>", """<div class="scroll" tabindex="0" role="group" aria-label="Table"><table>""", StringComparison.Ordinal)
            .Replace("</table>", "</table></div>", StringComparison.Ordinal)
            .Replace("<th></th>", "<td></td>", StringComparison.Ordinal)
            .Replace("<pre>", """<pre tabindex="0">""", StringComparison.Ordinal);
    }

    /// <summary>Points a link at the console's copy of its target. Without a copy, a picture is left out and a link becomes text.</summary>
    private static void Resolve(LinkInline link, Uri from)
    {
        var target = new Uri(from, link.Url);
        if (!target.IsFile)
        {
            return;
        }

        var path = target.AbsolutePath[1..];
        if (GuideFiles.Has(path))
        {
            link.Url = GuideFiles.AddressOf(path) + target.Fragment;
            if (!link.IsImage && link.Url.EndsWith(".svg", StringComparison.Ordinal))
            {
                // A target keeps Blazor's router from looking for a page at this address.
                link.GetAttributes().AddProperty("target", "_top");
            }
        }
        else if (path == GuideFiles.Folder + StoryFile.Name)
        {
            link.Url = EmbeddedAssets.Address(StoryFile.Name);
            link.GetAttributes().AddProperty("download", StoryFile.Name);
        }
        else if (link.IsImage)
        {
            link.Remove();
        }
        else
        {
            link.InsertAfter(new LiteralInline($" (in the source, at {path})"));
            link.MoveChildrenAfter(link);
            link.Remove();
        }
    }
}
