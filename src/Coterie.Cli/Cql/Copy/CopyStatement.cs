using System.Text.RegularExpressions;
using Coterie.Model;

namespace Coterie.Cli.Cql.Copy;

/// <summary><c>COPY table [(columns)] FROM | TO 'file' [WITH option = value AND …]</c>, as in cqlsh.</summary>
/// <param name="Keyspace">Null for the current keyspace.</param>
/// <param name="Columns">Null for all columns.</param>
/// <param name="Path">Null for standard input or output. An import can have several paths, with commas between them.</param>
/// <param name="Options">The options, keyed by upper-case name.</param>
internal sealed partial record CopyStatement(
    string? Keyspace, string Table, IReadOnlyList<string>? Columns, bool IsImport, string? Path, IReadOnlyDictionary<string, string> Options)
{
    /// <exception cref="FormatException">The text is not a valid COPY statement; the message says where.</exception>
    public static CopyStatement Parse(string text)
    {
        var words = new Tokenizer(text);
        words.Expect("COPY");
        var first = words.Name();
        var (keyspace, table) = words.TryTake(".") ? (first, words.Name()) : (null, first);
        var columns = words.TryTake("(") ? words.NamesToBracket() : null;
        var isImport = words.TryTake("FROM");
        if (!isImport)
        {
            words.Expect("TO");
        }

        var path = words.TryTake(isImport ? "STDIN" : "STDOUT") ? null : words.Text();
        while (isImport && path is not null && words.TryTake(","))
        {
            path += $",{words.Text()}";
        }

        var options = new Dictionary<string, string>();
        for (var follows = words.TryTake("WITH"); follows; follows = words.TryTake("AND"))
        {
            var name = words.Name().ToUpperInvariant();
            words.Expect("=");
            if (!options.TryAdd(name, words.Value()))
            {
                throw new FormatException($"the option {Quoted.Of(name)} is given twice");
            }
        }

        words.ExpectEnd();
        return new CopyStatement(keyspace, table, columns, isImport, path, options);
    }

    /// <summary>Tokenizes the statement into words, quoted names, quoted strings and punctuation.</summary>
    private sealed partial class Tokenizer(string text)
    {
        private int _at;

        public bool TryTake(string wanted)
        {
            var match = Next();
            var isThere = match.Success && match.Groups["quoted"].Length == 0 && match.Groups["word"].Value.Equals(wanted, StringComparison.OrdinalIgnoreCase);
            _at += isThere ? match.Length : 0;
            return isThere;
        }

        public void Expect(string wanted)
        {
            if (!TryTake(wanted))
            {
                throw Wrong(wanted);
            }
        }

        public void ExpectEnd()
        {
            TryTake(";");
            if (!string.IsNullOrWhiteSpace(text[_at..]))
            {
                throw Wrong("the end");
            }
        }

        /// <summary>Reads an identifier. As in CQL, an unquoted one is converted to lower case.</summary>
        public string Name() =>
            Take("a name", static value => value[0] != '\'' && (char.IsLetter(value[0]) || value[0] is '"' or '_')) is var name && name[0] == '"'
            ? Unquote(name) : name.ToLowerInvariant();

        public string Text() => Unquote(Take("a file in quotes", static value => value[0] == '\''));

        public string Value() =>
            Take("a value", static value => value[0] == '\'' || char.IsLetterOrDigit(value[0]) || value[0] is '-' or '+') is var value && value[0] == '\''
            ? Unquote(value) : value;

        public List<string> NamesToBracket()
        {
            var names = new List<string>();
            do
            {
                names.Add(Name());
            }
            while (TryTake(","));
            Expect(")");
            return names;
        }

        private static string Unquote(string value) => value[1..^1].Replace(new string(value[0], 2), value[..1], StringComparison.Ordinal);

        private string Take(string wanted, Func<string, bool> isWanted)
        {
            var match = Next();
            var value = match.Success ? match.Value.Trim() : "";
            if (value.Length == 0 || !isWanted(value))
            {
                throw Wrong(wanted);
            }

            _at += match.Length;
            return value;
        }

        private Match Next() => Word().Match(text, _at);

        private FormatException Wrong(string wanted) => new(string.IsNullOrWhiteSpace(text[_at..])
            ? $"COPY ends where {wanted} is expected"
            : $"COPY has {Quoted.Of(text[_at..].Trim())} where {wanted} is expected");

        [GeneratedRegex(
            """\G\s*(?:(?<quoted>'(?:[^']|'')*'|"(?:[^"]|"")+")|(?<word>[0-9]+\.[0-9]+|[\w+-]+|[(),.=;]))""",
            RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
        private static partial Regex Word();
    }
}
