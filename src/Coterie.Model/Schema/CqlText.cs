using System.Collections.Frozen;

namespace Coterie.Model.Schema;

/// <summary>Formats identifiers and literals for CQL statements.</summary>
public static class CqlText
{
    /// <summary>Keywords that cannot be names unless quoted: Cassandra's reserved words (CQL reference, appendix A).</summary>
    private static readonly FrozenSet<string> ReservedWords = new[]
    {
        "add", "allow", "alter", "and", "apply", "asc", "authorize", "batch", "begin", "by", "columnfamily", "create",
        "delete", "desc", "describe", "drop", "entries", "execute", "from", "full", "grant", "if", "in", "index", "infinity", "insert",
        "into", "is", "keyspace", "limit", "materialized", "mbean", "mbeans", "modify", "nan", "norecursive", "not", "null", "of", "on",
        "or", "order", "primary", "rename", "replace", "revoke", "schema", "select", "set", "table", "to", "token", "truncate",
        "unlogged", "update", "use", "using", "view", "where", "with",
    }.ToFrozenSet(StringComparer.Ordinal);

    public static bool IsReserved(string word) => ReservedWords.Contains(word);

    /// <summary>Formats an identifier, quoting it unless it is an unreserved word of lowercase letters, digits and underscores.</summary>
    public static string Name(string name) =>
        name.Length > 0 && char.IsAsciiLetterLower(name[0]) && name.All(static letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '_') && !IsReserved(name)
            ? name
            : QuotedName(name);

    public static string Name(string keyspace, string name) => $"{Name(keyspace)}.{Name(name)}";

    /// <summary>Always quotes the identifier. Used in statements for other servers, whose reserved words may differ.</summary>
    public static string QuotedName(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    public static string Text(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    public static string Map(IEnumerable<KeyValuePair<string, string>> entries) =>
        $"{{{string.Join(", ", entries.OrderBy(static entry => entry.Key, StringComparer.Ordinal).Select(static entry => $"{Text(entry.Key)}: {Text(entry.Value)}"))}}}";
}
