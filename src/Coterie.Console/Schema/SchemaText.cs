using System.Text;
using System.Text.RegularExpressions;

namespace Coterie.WebConsole.Schema;

/// <summary>Parses small CQL literals and types.</summary>
internal static partial class SchemaText
{
    /// <summary>Parses a map literal such as <c>{'class': 'SimpleStrategy'}</c>. Unquoted values are returned unchanged.</summary>
    public static IReadOnlyList<(string Key, string Value)> Map(string text) =>
        [.. List(text).Chunk(2).Where(static pair => pair.Length == 2).Select(static pair => (pair[0], pair[1]))];

    /// <summary>Parses a list literal such as <c>['a', 'b']</c>, or returns a map's keys and values in turn.</summary>
    public static IReadOnlyList<string> List(string text)
    {
        var words = new List<string>();
        for (var at = 0; at < text.Length;)
        {
            at = text[at] == '\'' ? ReadQuoted(text, at, words)
                : text[at] is '{' or '}' or '[' or ']' or ':' or ',' or ' ' ? at + 1
                : ReadPlain(text, at, words);
        }

        return words;
    }

    /// <summary>Returns the names in a type such as <c>map&lt;text, frozen&lt;"Zip"&gt;&gt;</c>, with their quotes.</summary>
    public static IEnumerable<string> Names(string type) => Name().Matches(type).Select(static name => name.Value);

    [GeneratedRegex(@"(""[^""]*"")+|\w+")]
    private static partial Regex Name();

    private static int ReadQuoted(string text, int at, List<string> words)
    {
        var word = new StringBuilder();
        for (at++; at < text.Length; at++)
        {
            if (text[at] != '\'')
            {
                word.Append(text[at]);
            }
            else if (at + 1 < text.Length && text[at + 1] == '\'')
            {
                word.Append(text[at++]);
            }
            else
            {
                break;
            }
        }

        words.Add(word.ToString());
        return at + 1;
    }

    private static int ReadPlain(string text, int at, List<string> words)
    {
        var end = text.AsSpan(at).IndexOfAny(",:}]") is var found && found < 0 ? text.Length : at + found;
        words.Add(text[at..end].Trim());
        return end;
    }
}
