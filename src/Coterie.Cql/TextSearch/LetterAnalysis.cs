using System.Collections.Immutable;

namespace Coterie.Cql.TextSearch;

/// <summary>The text analysis of storage-attached indexes, which can ignore case and accents.</summary>
internal sealed class LetterAnalysis(bool ignoresCase, bool normalizes, bool isAscii) : TextAnalysis
{
    public static LetterAnalysis? Of(ImmutableSortedDictionary<string, string> options)
    {
        bool Is(string option, string value) => options.TryGetValue(option, out var given) && given.Equals(value, StringComparison.OrdinalIgnoreCase);
        var (ignoresCase, normalizes, isAscii) = (Is("case_sensitive", "false"), Is("normalize", "true"), Is("ascii", "true"));
        return ignoresCase || normalizes || isAscii ? new LetterAnalysis(ignoresCase, normalizes, isAscii) : null;
    }

    public override IEnumerable<string> Apply(string text)
    {
        text = normalizes ? LatinLetters.Compose(text) : text;
        text = ignoresCase ? text.ToLowerInvariant() : text;
        return [isAscii ? LatinLetters.WithoutMarks(text) : text];
    }
}
