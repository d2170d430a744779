using System.Security.Cryptography;
using System.Text;
using Coterie.Clients.Requests;
using Coterie.Protocol;

namespace Coterie.Clients.Schema;

/// <summary>A script's statements, and what is known of them before any is sent.</summary>
/// <param name="keyspace">The client's default keyspace. A USE of it is left out.</param>
internal sealed class ParsedScript(string text, string keyspace)
{
    private static readonly string[] Operations =
        ["CREATE", "ALTER", "DROP", "TRUNCATE", "GRANT", "REVOKE", "INSERT", "UPDATE", "DELETE", "BATCH", "SELECT"];

    public List<ScriptStatement> Statements { get; } =
        StatementSplitter.Split(text.TrimStart('\uFEFF')).FindAll(statement => !IsUseOf(keyspace, statement));

    /// <summary>
    /// The checksum of the script's statements. It ignores comments, spaces and the kind of line ends, which editors and version control
    /// may change.
    /// </summary>
    public string Checksum => field ??= Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(
        ';', Statements.Select(static statement => string.Join(' ', StatementShape.TokensOf(statement.Text)).ReplaceLineEndings("\n"))))));

    /// <summary>
    /// If the first statement creates the default keyspace, that statement with IF NOT EXISTS added; otherwise null. Every instance may run
    /// it without a lock, because the table that locks and records the scripts cannot be created before its keyspace.
    /// </summary>
    public string? KeyspaceCreation => Statements is [{ Text: var first }, ..] && StatementShape.TokensOf(first) is var tokens
        && tokens.Select(static token => token.Value.ToUpperInvariant()).Take(5).ToList() is ["CREATE", "KEYSPACE", _, _, _] words
        && tokens[words[2..] is ["IF", "NOT", "EXISTS"] && tokens.Count > 5 ? 5 : 2] is var name && IsName(keyspace, name.Value)
            ? $"CREATE KEYSPACE IF NOT EXISTS {first[name.Index..]}"
            : null;

    /// <summary>Finds a mistake that would certainly leave the script half applied; null if there is none.</summary>
    public string? FindProblem()
    {
        var splitter = new StatementSplitter();
        splitter.Add($"{text}\n;");
        if (splitter.Finish() is { } unclosed)
        {
            return $"a string, comment or batch from line {unclosed.Line} on is not closed";
        }

        return Statements.Where(static statement => !Operations.Contains(new StatementShape(statement.Text).Operation))
            .Select(statement => $"line {statement.Line} is not a CQL statement, or is a USE of another keyspace than {keyspace}")
            .FirstOrDefault();
    }

    private static bool IsUseOf(string keyspace, ScriptStatement statement) =>
        StatementShape.TokensOf(statement.Text) is [var first, { Value: var name }]
        && first.Value.Equals("USE", StringComparison.OrdinalIgnoreCase)
        && IsName(keyspace, name);

    private static bool IsName(string keyspace, string token) =>
        (token is ['"', .. var quoted, '"'] ? quoted : token.ToLowerInvariant()) == keyspace;
}
