using System.Text.RegularExpressions;

namespace Coterie.Clients.Requests;

/// <summary>What the client needs to know about a statement, from its tokens alone. It does not parse CQL, and errs towards "unsafe to repeat".</summary>
internal sealed partial class StatementShape
{
    public StatementShape(string text)
    {
        var tokens = TokensOf(text);
        Operation = Word(0) == "BEGIN" ? "BATCH" : Word(0);
        IsRead = Operation is "SELECT" or "DESCRIBE" or "DESC" or "LIST";
        IsWrite = Operation is "INSERT" or "UPDATE" or "DELETE" or "BATCH";
        Sanitized = Tokens().Replace(text, static match => match.Groups["literal"].Success ? "?" : match.Groups["comment"].Success ? " " : match.Value);
        OnlyAdds = Operation is "CREATE" or "ALTER" && Word(1) is not ("ROLE" or "USER")
            && Enumerable.Range(0, tokens.Count).Any(at => Word(at) == "IF" && Word(at + 1) == "NOT" && Word(at + 2) == "EXISTS");
        for (var i = 0; i < tokens.Count && (IsWrite || Operation == "SELECT"); i++)
        {
            var word = Word(i);
            if (word is "INTO" or "UPDATE" or "FROM" && Name(i + 1) is { } first)
            {
                var isQualified = Text(i + 2) == "." && Name(i + 3) is not null;
                Tables.Add(isQualified ? (first, Name(i + 3)!) : (null, first));
                i += isQualified ? 3 : 1;
            }
            else if (IsWrite && Name(i) is { } name)
            {
                IsConditional |= word == "IF";
                Deletes |= word == "DELETE";
                HasIn |= word == "IN";
                CallsFunction |= Text(i + 1) == "(" && word is not ("VALUES" or "IN" or "WHERE" or "AND");
                AddsNumber |= Text(i + 1) is "+" or "-" && Text(i + 2 + (Text(i + 2) == "=" ? 1 : 0)) is ['-' or (>= '0' and <= '9'), ..];
                Names.Add(name);
                if (Text(i + 1) is "[" or "-")
                {
                    Edited.Add(name);
                }
            }
        }

        string Text(int at) => at < tokens.Count ? tokens[at].Value : "";
        string Word(int at) => at < tokens.Count && tokens[at].Groups["word"].Success ? Text(at).ToUpperInvariant() : "";
        string? Name(int at) => Word(at) != "" ? Text(at).ToLowerInvariant()
            : Text(at) is ['"', .. var quoted, '"'] ? quoted.Replace("\"\"", "\"", StringComparison.Ordinal) : null;
    }

    /// <summary>The first word in capitals, or BATCH.</summary>
    public string Operation { get; }

    public bool IsRead { get; }

    /// <summary>Whether it writes rows. Schema changes, TRUNCATE and role changes are neither reads nor writes.</summary>
    public bool IsWrite { get; }

    /// <summary>Whether it adds something to the schema IF NOT EXISTS. A late attempt can then destroy nothing.</summary>
    public bool OnlyAdds { get; }

    /// <summary>The text without literals and comments, for traces.</summary>
    public string Sanitized { get; }

    public List<(string? Keyspace, string Name)> Tables { get; } = [];

    public bool IsConditional { get; }

    public bool Deletes { get; }

    public bool HasIn { get; }

    /// <summary>Whether a write calls any function. The result of <c>uuid()</c>, <c>now()</c> or a user's function differs between attempts.</summary>
    public bool CallsFunction { get; }

    /// <summary>Whether it adds a literal number to a column, which must then be a counter.</summary>
    public bool AddsNumber { get; }

    /// <summary>All names and keywords of a write. Unquoted ones are in lower case.</summary>
    public HashSet<string> Names { get; } = [];

    /// <summary>The columns that a write indexes or subtracts from. For a list, the effect depends on what the list holds at the time.</summary>
    public HashSet<string> Edited { get; } = [];

    /// <summary>Returns a statement's words, literals and signs, without comments and spaces.</summary>
    public static List<Match> TokensOf(string text) => [.. Tokens().Matches(text).Where(static match => !match.Groups["comment"].Success)];

    public static IEnumerable<Match> TokensAndCommentsOf(string text) => Tokens().Matches(text);

    [GeneratedRegex("""
        (?<comment> (--|//)[^\r\n]* | /\*.*?(\*/|\z) )
        | (?<literal> ('[^']*'?)+ | \$\$.*?(\$\$|\z) | [0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12} | [0-9][\w.]* )
        | (?<word> [a-zA-Z]\w* ) | ("[^"]*"?)+ | \S
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Tokens();
}
