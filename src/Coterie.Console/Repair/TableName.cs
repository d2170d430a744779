using System.Diagnostics.CodeAnalysis;

namespace Coterie.WebConsole.Repair;

/// <summary>A table name in the form keyspace.table, with both parts spelled as in the schema.</summary>
internal sealed record TableName(string Keyspace, string Table)
{
    /// <summary>The longest input that is parsed. It is well above the longest valid name: two parts of 48 characters and a dot.</summary>
    public const int LengthMax = 200;

    /// <summary>The query string that names the table in a node's admin API.</summary>
    public string Query => $"keyspace={Uri.EscapeDataString(Keyspace)}&table={Uri.EscapeDataString(Table)}";

    public static bool TryParse(string? text, [NotNullWhen(true)] out TableName? name)
    {
        var parts = text is { Length: <= LengthMax } ? text.Trim().Split('.') : [];
        name = parts is [{ Length: > 0 } keyspace, { Length: > 0 } table] ? new TableName(keyspace, table) : null;
        return name is not null;
    }

    public override string ToString() => $"{Keyspace}.{Table}";
}
