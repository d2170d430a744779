using System.Text;
using System.Text.RegularExpressions;
using Coterie.Model.Schema;

namespace Coterie.Cli.Migrate.Schema;

/// <summary>Builds the DDL that recreates schema objects. Each CREATE has IF NOT EXISTS, since a migration is run repeatedly.</summary>
internal static partial class SchemaStatements
{
    public static string Name(string keyspace, string name) => $"{CqlText.QuotedName(keyspace)}.{CqlText.QuotedName(name)}";

    public static string Create(KeyspaceDefinition keyspace) =>
        $"CREATE KEYSPACE IF NOT EXISTS {CqlText.QuotedName(keyspace.Name)} WITH replication = {CqlText.Map(keyspace.Replication)}"
        + (keyspace.DurableWrites ? "" : " AND durable_writes = false")
        + (keyspace.IsLeaderBased ? " AND consistency = 'global'" : "");

    public static string Create(TypeDefinition type) =>
        $"CREATE TYPE IF NOT EXISTS {Name(type.Keyspace, type.Name)} ({string.Join(", ", type.Fields.Select(static field => $"{CqlText.QuotedName(field.Name)} {field.Type}"))})";

    public static string Create(TableDefinition table)
    {
        var text = new StringBuilder($"CREATE TABLE IF NOT EXISTS {Name(table.Keyspace, table.Name)} (");
        foreach (var column in table.Columns.OrderBy(static column => column.Role).ThenBy(static column => column.Position).ThenBy(static column => column.Name, StringComparer.Ordinal))
        {
            text.Append($"{CqlText.QuotedName(column.Name)} {column.Type}{(column.Role == ColumnRole.Static ? " static" : "")}, ");
        }

        var clustering = table.Clustering.ToList();
        text.Append($"PRIMARY KEY (({Names(table.PartitionKey)}){(clustering.Count > 0 ? ", " : "")}{Names(clustering)}))");
        IEnumerable<string> properties =
        [
            .. clustering.Count > 0 ? [$"CLUSTERING ORDER BY ({Orders(clustering)})"] : Array.Empty<string>(),
            .. table.Options.Select(static option => $"{option.Name} = {option.Value}"),
        ];
        return text.Append(properties.Any() ? " WITH " : "").AppendJoin(" AND ", properties).ToString();
    }

    public static string Create(IndexDefinition index)
    {
        var kind = index.ClassName is null ? "INDEX" : "CUSTOM INDEX";
        var how = index.ClassName is null ? "" : $" USING {CqlText.Text(index.ClassName)}" + (index.Options.Count > 0 ? $" WITH OPTIONS = {CqlText.Map(index.Options)}" : "");
        return $"CREATE {kind} IF NOT EXISTS {CqlText.QuotedName(index.Name)} ON {Name(index.Keyspace, index.Table)} ({index.Target}){how}";
    }

    public static string AddColumn(TableDefinition table, ColumnDefinition column) =>
        $"ALTER TABLE {Name(table.Keyspace, table.Name)} ADD {CqlText.QuotedName(column.Name)} {column.Type}{(column.Role == ColumnRole.Static ? " static" : "")}";

    /// <summary>Sorts user-defined types so that each comes after the types that its fields use.</summary>
    public static IEnumerable<TypeDefinition> InOrder(IReadOnlyList<TypeDefinition> types)
    {
        var left = types.OrderBy(static type => type.Keyspace, StringComparer.Ordinal).ThenBy(static type => type.Name, StringComparer.Ordinal).ToList();
        while (left.Count > 0)
        {
            // Types cannot be cyclic, so some remaining type always uses none of the others. Otherwise take the first, and let the server reject it.
            var next = left.FirstOrDefault(type => !left.Any(other => other != type && other.Keyspace == type.Keyspace && Uses(type, other))) ?? left[0];
            left.Remove(next);
            yield return next;
        }
    }

    private static bool Uses(TypeDefinition type, TypeDefinition other) =>
        type.Fields.Any(field => TypeNames().Matches(field.Type).Any(word => word.Value.Trim('"').Replace("\"\"", "\"", StringComparison.Ordinal) == other.Name));

    private static string Orders(IEnumerable<ColumnDefinition> columns) =>
        string.Join(", ", columns.Select(static column => CqlText.QuotedName(column.Name) + (column.Descending ? " DESC" : " ASC")));

    private static string Names(IEnumerable<ColumnDefinition> columns) => string.Join(", ", columns.Select(static column => CqlText.QuotedName(column.Name)));

    [GeneratedRegex("\"([^\"]|\"\")+\"|\\w+")]
    private static partial Regex TypeNames();
}
