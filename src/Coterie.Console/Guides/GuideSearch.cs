using System.Text.RegularExpressions;

namespace Coterie.WebConsole.Guides;

/// <summary>A search for the sections of the guides that have all of some words, in any case and also as parts of longer words.</summary>
/// <param name="query">At least one word, and at most <see cref="QueryLengthMax"/> characters.</param>
internal sealed class GuideSearch(string query)
{
    public const int QueryLengthMax = 100;

    private const int ExcerptBefore = 60;
    private const int ExcerptLength = 200;

    /// <summary>The guides are parsed for the first search. They are small enough to be scanned for each.</summary>
    private static readonly Lazy<GuideSection[]> Sections = new(static () => [.. GuideFiles.Pages.SelectMany(GuideSection.Of)]);

    private readonly string[] _words = query.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private Regex Matches => field ??= new Regex(
        $"({string.Join('|', _words.Select(Regex.Escape))})", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>Returns the sections, best first: those for users, then those with the words in their heading, then by frequency.</summary>
    public List<GuideSection> Find() =>
    [
        .. from section in Sections.Value
           where _words.All(word => Has(section.Text, word) || Has(section.Heading, word) || Has(section.Title, word))
           let inHeading = _words.Count(word => Has(section.Heading, word))
           where inHeading > 0 || _words.Any(word => Has(section.Text, word))
           orderby GuideIndex.IsAboutCode(section.Address), inHeading descending, Matches.Count(section.Text) descending
           select section,
    ];

    /// <summary>Returns the words around a section's first match, in pieces. Every second piece is a match.</summary>
    public string[] Excerpt(GuideSection section)
    {
        var text = section.Text;
        var first = Matches.Match(text).Index;
        var from = first <= ExcerptBefore ? 0 : text.LastIndexOf(' ', first - ExcerptBefore) + 1;
        var to = text.IndexOf(' ', Math.Min(text.Length, Math.Max(first, from + ExcerptLength)));
        return Matches.Split($"{(from > 0 ? "… " : "")}{(to < 0 ? text[from..] : $"{text[from..to]} …")}");
    }

    private static bool Has(string text, string word) => text.Contains(word, StringComparison.OrdinalIgnoreCase);
}
