namespace Coterie.Tools.Editing;

public enum CqlTokenKind
{
    Plain,
    Keyword,
    Text,
    Number,
    Comment,
}

public readonly record struct CqlToken(CqlTokenKind Kind, string Text);

/// <summary>
/// Tokenizes CQL for highlighting and completion. Unlike the parser, it accepts any input, and its tokens concatenate to the original
/// text. An unclosed string or comment extends to the end.
/// </summary>
public static class CqlTokens
{
    public static IEnumerable<CqlToken> Of(string text)
    {
        for (var at = 0; at < text.Length;)
        {
            var (kind, end) = Next(text, at);
            yield return new CqlToken(kind, text[at..end]);
            at = end;
        }
    }

    public static bool IsWordPart(char c) => char.IsAsciiLetterOrDigit(c) || c == '_';

    private static (CqlTokenKind Kind, int End) Next(string text, int at)
    {
        var rest = text.AsSpan(at);
        return rest[0] switch
        {
            // A doubled quote closes the string and opens another of the same colour, so it needs no special case.
            '\'' => (CqlTokenKind.Text, After(text, at, "'")),
            '"' => (CqlTokenKind.Plain, After(text, at, "\"")),
            '$' when rest.StartsWith("$$") => (CqlTokenKind.Text, After(text, at, "$$")),
            '-' when rest.StartsWith("--") => (CqlTokenKind.Comment, LineEnd(text, at)),
            '/' when rest.StartsWith("//") => (CqlTokenKind.Comment, LineEnd(text, at)),
            '/' when rest.StartsWith("/*") => (CqlTokenKind.Comment, After(text, at, "*/")),
            var first when char.IsAsciiDigit(first) => (CqlTokenKind.Number, While(text, at, static c => IsWordPart(c) || c is '.' or '-')),
            var first when IsWordPart(first) => Word(text, at),
            _ => (CqlTokenKind.Plain, While(text, at + 1, static c => !IsWordPart(c) && c is not ('\'' or '"' or '$' or '-' or '/'))),
        };
    }

    private static (CqlTokenKind Kind, int End) Word(string text, int at)
    {
        var end = While(text, at, IsWordPart);
        return (CqlKeywords.All.Contains(text[at..end]) ? CqlTokenKind.Keyword : CqlTokenKind.Plain, end);
    }

    private static int After(string text, int at, string close)
    {
        var found = text.IndexOf(close, Math.Min(text.Length, at + close.Length), StringComparison.Ordinal);
        return found < 0 ? text.Length : found + close.Length;
    }

    private static int LineEnd(string text, int at) => text.IndexOf('\n', at) is var found && found < 0 ? text.Length : found;

    private static int While(string text, int at, Func<char, bool> belongs)
    {
        while (at < text.Length && belongs(text[at]))
        {
            at++;
        }

        return at;
    }
}
