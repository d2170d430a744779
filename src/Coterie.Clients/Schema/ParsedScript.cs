using System.Security.Cryptography;
using System.Text;
using Coterie.Clients.Requests;
using Coterie.Protocol;

namespace Coterie.Clients.Schema;

/// <summary>A script's statements, and what is known of them before any is sent.</summary>
/// <param name="keyspace">The client's default keyspace. A USE of it is left out.</param>
/// <param name="history">The table in that keyspace that records the scripts.</param>
internal sealed class ParsedScript(string text, string keyspace, string history)
{
    private static readonly string[] Operations =
        ["CREATE", "ALTER", "DROP", "TRUNCATE", "GRANT", "REVOKE", "INSERT", "UPDATE", "DELETE", "BATCH", "SELECT"];

    public ForwardPart Forward => field ??= ForwardPart.Of(text);

    /// <summary>The statements that are run.</summary>
    public List<ScriptStatement> Statements => field ??= StatementsOf(Forward.Text);

    /// <summary>
    /// The checksum of the script's statements. It ignores comments, spaces and the kind of line ends, which editors and version control
    /// may change. It includes the parts that undo the script, as the checksums that earlier clients recorded do.
    /// </summary>
    public string Checksum => field ??= Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(
        ';', StatementsOf(text).Select(static one => string.Join(' ', StatementShape.TokensOf(one.Text)).ReplaceLineEndings("\n"))))));

    /// <summary>
    /// If the first statement creates the default keyspace, that statement with IF NOT EXISTS added; otherwise null. Every instance may run
    /// it without a lock, because the table that locks and records the scripts cannot be created before its keyspace.
    /// </summary>
    public string? KeyspaceCreation => Statements is [{ Text: var first }, ..] && StatementShape.TokensOf(first) is var tokens
        && tokens.Select(static token => token.Value.ToUpperInvariant()).Take(5).ToList() is ["CREATE", "KEYSPACE", _, _, _] words
        && tokens[words[2..] is ["IF", "NOT", "EXISTS"] && tokens.Count > 5 ? 5 : 2] is var name && IsName(keyspace, name.Value)
            ? $"CREATE KEYSPACE IF NOT EXISTS {first[name.Index..]}"
            : null;

    /// <summary>Whether all statements are CREATE statements, which destroy nothing.</summary>
    public bool OnlyCreates => Statements.TrueForAll(static one => new StatementShape(one.Text).Operation == "CREATE");

    /// <summary>Finds a mistake that would leave the script half applied, or might undo it; null if there is none.</summary>
    public string? FindProblem()
    {
        if (Forward.IsDoubtful)
        {
            return $"the comment in line {Forward.UndoLine} may begin a part that undoes the script. If it does, write it as '-- down:' "
                + "with nothing more in its line. Otherwise reword it";
        }

        var splitter = new StatementSplitter();
        splitter.Add($"{Forward.Text}\n;");
        if (splitter.Finish() is { } unclosed)
        {
            return $"a string, comment or batch from line {unclosed.Line} on is not closed";
        }

        return Statements.Select(ProblemOf).FirstOrDefault(static problem => problem is not null);
    }

    private string? ProblemOf(ScriptStatement statement) => new StatementShape(statement.Text).Operation switch
    {
        "DROP" or "TRUNCATE" when DeletesHistory(statement) =>
            $"line {statement.Line} would delete {keyspace}.{history}, which records the scripts. Remove that statement",
        var operation when Operations.Contains(operation) => null,
        "USE" => $"line {statement.Line} is a USE of another keyspace than {keyspace}",
        ("DESCRIBE" or "DESC" or "LIST") and var operation => $"line {statement.Line} is a {operation} statement, which only prints",
        _ => $"line {statement.Line} is not a CQL statement",
    };

    private bool DeletesHistory(ScriptStatement statement)
    {
        var tokens = StatementShape.TokensOf(statement.Text).Select(static token => token.Value).Where(static one => one != ";").ToList();
        return tokens.ConvertAll(static token => token.ToUpperInvariant()) switch
        {
            ["DROP", "KEYSPACE" or "SCHEMA", ..] => IsName(keyspace, tokens[^1]),
            ["DROP", "TABLE" or "COLUMNFAMILY", ..] or ["TRUNCATE", _, ..] =>
                IsName(history, tokens[^1]) && (tokens[^2] != "." || IsName(keyspace, tokens[^3])),
            _ => false,
        };
    }

    private List<ScriptStatement> StatementsOf(string script) =>
        StatementSplitter.Split(script.TrimStart('\uFEFF')).FindAll(statement => !IsUseOf(keyspace, statement));

    private static bool IsUseOf(string keyspace, ScriptStatement statement) =>
        StatementShape.TokensOf(statement.Text) is [var first, { Value: var name }]
        && first.Value.Equals("USE", StringComparison.OrdinalIgnoreCase)
        && IsName(keyspace, name);

    private static bool IsName(string keyspace, string token) =>
        (token is ['"', .. var quoted, '"'] ? quoted : token.ToLowerInvariant()) == keyspace;
}
