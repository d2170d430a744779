using Coterie.Cli.Cql;
using Coterie.Cli.Migrate.Links;
using Coterie.Clients.Cql;
using Coterie.Model.Items;
using Coterie.Model.Schema;

namespace Coterie.Cli.Migrate.Schema;

/// <summary>
/// Reads the schema from <c>system_schema</c>, which Cassandra has had since 3.0. DESCRIBE would give whole statements, but it needs 4.0
/// and includes options that do not apply to the target.
/// </summary>
internal static class SchemaReader
{
    private static readonly string[] NotOptions = ["keyspace_name", "table_name", "flags", "id", "extensions"];

    /// <param name="keyspaces">The keyspaces to read. Empty means all but the system keyspaces.</param>
    /// <exception cref="CqlErrorException">The server is not Cassandra 3.0 or later.</exception>
    public static async Task<DatabaseSchema> ReadAsync(CqlReader reader, IReadOnlyCollection<string> keyspaces, CancellationToken cancellationToken)
    {
        var columns = (await RowsAsync("columns")).ToLookup(static row => (row.Text("keyspace_name"), row.Text("table_name")), Column);
        var tables = (await RowsAsync("tables")).ToList();
        return new DatabaseSchema(
            [.. (await RowsAsync("keyspaces")).Select(Keyspace)],
            [.. (await RowsAsync("types")).Select(static row => new TypeDefinition(row.Text("keyspace_name"), row.Text("type_name"), [.. row.Texts("field_names").Zip(row.Texts("field_types"))]))],
            [.. tables.Select(row => Table(row, [.. columns[(row.Text("keyspace_name"), row.Text("table_name"))]]))],
            [.. (await RowsAsync("indexes")).Select(Index)],
            [
                .. Others(await RowsAsync("views"), "materialized view", "view_name"),
                .. Others(await RowsAsync("functions"), "function", "function_name"),
                .. Others(await RowsAsync("aggregates"), "aggregate", "aggregate_name"),
                .. Others(await RowsAsync("triggers"), "trigger", "trigger_name"),
                .. tables.SelectMany(ForeignExtensions),
            ]);

        async Task<IEnumerable<SchemaRow>> RowsAsync(string table)
        {
            var result = await reader.ExecuteAsync($"SELECT * FROM system_schema.{table}", cancellationToken);
            return SchemaRow.Of(result).Where(row => IsWanted(row.Text("keyspace_name")));
        }

        bool IsWanted(string keyspace) => keyspaces.Count > 0 ? keyspaces.Contains(keyspace) : !IsSystem(keyspace);
    }

    /// <summary>Whether a keyspace is internal to the server. <c>dse_*</c> and <c>solr_admin</c> belong to Cassandra derivatives.</summary>
    private static bool IsSystem(string keyspace) =>
        keyspace == "system" || keyspace.StartsWith("system_", StringComparison.Ordinal) || keyspace.StartsWith("dse_", StringComparison.Ordinal) || keyspace == "solr_admin";

    private static IEnumerable<SkippedItem> Others(IEnumerable<SchemaRow> rows, string kind, string name) =>
        rows.Select(row => new SkippedItem(kind, $"{row.Text("keyspace_name")}.{row.Text(name)}", "Coterie has none"));

    /// <summary>ScyllaDB keeps its own options, such as <c>cdc</c>, as extensions in a binary format.</summary>
    private static IEnumerable<SkippedItem> ForeignExtensions(SchemaRow table) =>
        from name in table.Map("extensions").Keys
        where name != ItemSchema.Extension && TableOption.Named(name) is null
        select new SkippedItem("option", $"{name} of {table.Text("keyspace_name")}.{table.Text("table_name")}", ForeignSchema.Reason(name));

    private static ColumnDefinition Column(SchemaRow row) => new(
        row.Text("column_name"),
        row.Text("type"),
        row.Text("kind") switch
        {
            "partition_key" => ColumnRole.PartitionKey,
            "clustering" => ColumnRole.Clustering,
            "static" => ColumnRole.Static,
            _ => ColumnRole.Regular,
        },
        row.Number("position") ?? -1,
        string.Equals(row.Text("clustering_order"), "desc", StringComparison.OrdinalIgnoreCase));

    private static KeyspaceDefinition Keyspace(SchemaRow row) =>
        new(row.Text("keyspace_name"), row.Map("replication"), row.Flag("durable_writes"))
        {
            IsLeaderBased = row.Text("consistency") == "global",
            Provisional = row.Texts("provisional_factors"),
        };

    private static TableDefinition Table(SchemaRow row, IReadOnlyList<ColumnDefinition> columns)
    {
        var flags = row.Texts("flags");
        var own = TableOption.InExtensions(row.Map("extensions"));
        return new TableDefinition(row.Text("keyspace_name"), row.Text("table_name"), row.Uuid("id"), columns, [.. Options(row), .. own])
        {
            IsAddWins = row.Map("extensions").ContainsKey("conflicts"),
            Protection = row.Map("extensions").ContainsKey("scylla_encryption_options")
                || Options(row).Any(static option => ForeignSchema.IsProtection(option.Name, option.Value))
                ? "Coterie neither encrypts its files nor keeps a table's history"
                : null,
            Obstacle = columns.Any(static column => column.Type == "counter") ? "counters are added up by each server, and cannot be written as values"
                : flags.Contains("dense") || flags.Contains("super") || !flags.Contains("compound") ? "COMPACT STORAGE: use ALTER TABLE … DROP COMPACT STORAGE in Cassandra first"
                : row.Map("extensions").ContainsKey(ItemSchema.Extension) ? "it belongs to DynamoDB's API: move it with coterie backup and coterie restore"
                : null,
        };
    }

    private static IEnumerable<(string Name, string Value)> Options(SchemaRow row) =>
        from column in row.ColumnNames
        where !NotOptions.Contains(column)
        let literal = row.Literal(column)
        where literal is not (null or "{}")
        select (column, literal);

    private static IndexDefinition Index(SchemaRow row)
    {
        var options = new Dictionary<string, string>(row.Map("options"), StringComparer.Ordinal);
        options.Remove("target", out var target);
        options.Remove("class_name", out var className);
        return new IndexDefinition(row.Text("keyspace_name"), row.Text("table_name"), row.Text("index_name"), target ?? "", className, options);
    }
}
