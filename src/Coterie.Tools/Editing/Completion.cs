using System.Text.RegularExpressions;

namespace Coterie.Tools.Editing;

/// <param name="Text">The text to insert.</param>
/// <param name="Kind">keyword, keyspace, table or column.</param>
public sealed record Suggestion(string Text, string Kind);

/// <summary>Completion for the shell and the console. The words before the caret decide which kind of word is suggested.</summary>
/// <param name="keyspace">The keyspace in use, as written in CQL. Its tables need no prefix.</param>
/// <param name="statements">Replaces <see cref="CqlKeywords.Statements"/>, for an editor that has commands of its own.</param>
public sealed partial class Completion(SchemaNames schema, string keyspace = "", IReadOnlyDictionary<string, string>? statements = null)
{
    public const int SuggestionsMax = 8;

    private readonly IReadOnlyDictionary<string, string> _statements = statements ?? CqlKeywords.Statements;

    /// <summary>
    /// Returns the start of the word that ends at the caret. Dots and double quotes are part of it, for keyspace."Table".
    /// </summary>
    public static int WordStart(string text, int caret)
    {
        var start = Math.Clamp(caret, 0, text.Length);
        while (start > 0 && (CqlTokens.IsWordPart(text[start - 1]) || text[start - 1] is '.' or '"'))
        {
            start--;
        }

        return start;
    }

    /// <summary>Returns a short list, for a menu that opens while the user types.</summary>
    /// <param name="asked">True if the user pressed the completion key; suggestions then appear even without a prefix.</param>
    public static IReadOnlyList<Suggestion> At(string text, int caret, SchemaNames schema, bool asked)
    {
        caret = Math.Clamp(caret, 0, text.Length);
        var begun = text[WordStart(text, caret)..caret];
        var found = begun.Length < (asked ? 0 : 2) ? [] : new Completion(schema).All(text, caret);
        return found is [var only] && only.Text.Equals(begun, StringComparison.OrdinalIgnoreCase) ? [] : [.. found.Take(SuggestionsMax)];
    }

    /// <summary>Returns every replacement for the text between <see cref="WordStart"/> and the caret.</summary>
    public IReadOnlyList<Suggestion> All(string text, int caret)
    {
        var start = WordStart(text, caret);

        // A letter at the caret becomes part of a string or comment only if that is still open.
        if (CqlTokens.Of(text[..start] + "x").Last().Kind is CqlTokenKind.Text or CqlTokenKind.Comment)
        {
            return [];
        }

        var before = Words(text[..start]);
        before = before[(Array.LastIndexOf(before, ";") + 1)..];
        var begun = Unquoted(text[start..caret]);
        return Choices(before, [.. before, .. Words(text[caret..]).TakeWhile(static word => word != ";")])
            .Select(choice => choice.Where(one => Unquoted(one.Text).StartsWith(begun, StringComparison.OrdinalIgnoreCase)))
            .Select(static found => found.Distinct().ToList())
            .FirstOrDefault(static found => found.Count > 0) ?? [];
    }

    /// <summary>Returns sets of suggestions, the most likely first. The first set with a match is used.</summary>
    private IEnumerable<Suggestion>[] Choices(string[] before, string[] statement)
    {
        if (before.Length == 0)
        {
            return [Suggest(_statements.Keys, "keyword")];
        }

        string[] words = [.. before.Select(static word => word.ToUpperInvariant())];
        var first = words[0] switch
        {
            "DESC" => "DESCRIBE",
            "BEGIN" => words.LastOrDefault(static word => word is "INSERT" or "UPDATE" or "DELETE", "BEGIN"),
            var word => word,
        };
        var phrases = CqlKeywords.Phrases(_statements.GetValueOrDefault(first, ""));
        var previous = (first, words[^1]) is ("SELECT", ",") ? first : words[^1];
        var next = Suggest(phrases.SelectMany(phrase => phrase.Skip(1).Where((_, i) => phrase[i] == previous)), "keyword");
        var keywords = Suggest(phrases.Select(static phrase => phrase[0]).Where(word => word != first && word != "*"), "keyword");
        var columns = Suggest(TablesOf(statement).SelectMany(static table => table.Columns), "column");
        var keyspaces = Suggest(schema.Keyspaces, "keyspace");
        var tables = Suggest(schema.Tables.Where(table => table.Keyspace == keyspace).Select(static table => table.Name), "table")
            .Concat(Suggest(schema.Tables.Select(static table => table.FullName), "table"));
        var ownTables = tables.Where(static table => !SystemTable().IsMatch(table.Text));
        return (first, words.LastOrDefault(static word => word is not ("IF" or "NOT" or "EXISTS"))) switch
        {
            _ when words[^1] is "IF" or "NOT" => [columns.Where(_ => first is "UPDATE" or "DELETE").Concat(next)],
            ("CREATE" or "ALTER", "WITH" or "AND") when CqlKeywords.Options.TryGetValue(words[1], out var options) => [Suggest(options, "keyword")],
            ("CREATE", "TABLE" or "TYPE") => [Suggest(schema.Keyspaces.Select(static name => name + "."), "keyspace"), keywords],
            (not "CREATE", "USE" or "KEYSPACE") => [keyspaces, keywords],
            ("SELECT" or "DELETE", "FROM") or ("UPDATE", "UPDATE") or ("CREATE", "ON") or (_, "INTO" or "TABLE" or "TRUNCATE" or "COPY") =>
                [ownTables, tables, keywords],
            ("DESCRIBE", "DESCRIBE" or "DESC") => [keywords.Concat(ownTables), tables, keyspaces],
            ("SELECT" or "UPDATE" or "DELETE", "SELECT" or "DELETE" or "DISTINCT" or "WHERE" or "AND" or "SET" or "BY")
                or ("ALTER", "DROP" or "RENAME") or (_, "(" or ",") => [columns.Concat(next), keywords],
            _ => [next, keywords, columns],
        };
    }

    /// <summary>Returns the tables that the statement names. Until it names one, these are the tables of the keyspace in use.</summary>
    private IEnumerable<TableNames> TablesOf(string[] statement)
    {
        var words = statement.Select(Unquoted).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var named = schema.Tables
            .Where(table => words.Contains(Unquoted(table.FullName)) || (IsInUse(table) && words.Contains(Unquoted(table.Name))))
            .ToList();
        return named.Count > 0 || !words.Contains("SELECT") ? named : schema.Tables.Where(IsInUse);

        bool IsInUse(TableNames table) => table.Keyspace == keyspace;
    }

    private static IEnumerable<Suggestion> Suggest(IEnumerable<string> texts, string kind) =>
        texts.Order(StringComparer.Ordinal).Select(text => new Suggestion(text, kind));

    /// <summary>Splits text into names and symbols. Comments are left out, and each string becomes one quote.</summary>
    private static string[] Words(string text)
    {
        var code = CqlTokens.Of(text).Select(static token => token.Kind switch
        {
            CqlTokenKind.Comment => " ",
            CqlTokenKind.Text => "'",
            _ => token.Text,
        });
        return [.. Word().Matches(string.Concat(code)).Select(static match => match.Value)];
    }

    private static string Unquoted(string name) => name.Replace("\"", "", StringComparison.Ordinal);

    [GeneratedRegex("""(?:[\w.]|"[^"]*")+|\S""")]
    private static partial Regex Word();

    [GeneratedRegex(@"^system(_\w+)?\.")]
    private static partial Regex SystemTable();
}
