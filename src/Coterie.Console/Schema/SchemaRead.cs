using System.Globalization;
using System.Text;
using Coterie.Model.Items;
using Coterie.Model.Schema;

namespace Coterie.WebConsole.Schema;

/// <summary>Converts rows of <c>system_schema</c> into the console's schema reports, without their CQL.</summary>
internal static class SchemaRead
{
    public const string KeyspaceColumns = "keyspace_name, consistency, durable_writes, replication";
    public const string TableColumns = "comment, default_time_to_live, gc_grace_seconds, read_repair, speculative_retry, extensions";
    public const string ColumnColumns = "column_name, kind, position, type, clustering_order";
    public const string TypeColumns = "type_name, field_types";

    /// <param name="keyspaces">Rows of <see cref="KeyspaceColumns"/>.</param>
    /// <param name="tables">Rows of keyspace name and table name.</param>
    public static SchemaIndex Index(IReadOnlyList<IReadOnlyList<string>> keyspaces, IReadOnlyList<IReadOnlyList<string>> tables, bool isCut)
    {
        var names = tables.ToLookup(static row => row[0], static row => row[1], StringComparer.Ordinal);
        var read = keyspaces.Select(row => Keyspace(row, [.. names[row[0]].Order(StringComparer.Ordinal)]));
        return new SchemaIndex([.. read.OrderBy(static one => one.IsSystem).ThenBy(static one => one.Name, StringComparer.Ordinal)], isCut);
    }

    /// <param name="options">A row of <see cref="TableColumns"/>.</param>
    /// <param name="columns">Rows of <see cref="ColumnColumns"/>.</param>
    public static SchemaTable Table(string keyspace, string name, IReadOnlyList<string> options, IReadOnlyList<IReadOnlyList<string>> columns)
    {
        var read = columns.Select(static row => new SchemaColumn(row[0], row[1], int.Parse(row[2], CultureInfo.InvariantCulture), row[3], row[4])).OrderBy(Rank).ThenBy(static one => one.Position)
            .ThenBy(static one => one.Name, StringComparer.Ordinal).ToList();
        var dynamoDbName = Extensions(options).GetValueOrDefault(ItemSchema.Extension);
        return new SchemaTable(keyspace, name, read, Options(options), null) { DynamoDbName = dynamoDbName };
    }

    /// <summary>Lists the user-defined types that a table needs, each after those that it holds.</summary>
    /// <param name="types">Rows of <see cref="TypeColumns"/>.</param>
    public static IReadOnlyList<string> TypesOf(SchemaTable table, IReadOnlyList<IReadOnlyList<string>> types)
    {
        var unused = types.ToDictionary(static row => CqlText.Name(row[0]), StringComparer.Ordinal);
        var needed = new List<string>();
        Add(table.Columns.Select(static column => column.Type));
        return needed;

        void Add(IEnumerable<string> holders)
        {
            foreach (var name in holders.SelectMany(SchemaText.Names))
            {
                if (unused.Remove(name, out var row))
                {
                    Add(SchemaText.List(row[1]));
                    needed.Add(row[0]);
                }
            }
        }
    }

    /// <param name="row">A row of <see cref="KeyspaceColumns"/>.</param>
    public static SchemaKeyspace Keyspace(IReadOnlyList<string> row, IReadOnlyList<string> tables)
    {
        var replication = SchemaText.Map(row[3]);
        var strategy = replication.FirstOrDefault(static one => one.Key == "class").Value is { } name ? name[(name.LastIndexOf('.') + 1)..] : "";
        var replicas = replication.Where(static one => one.Key != "class").ToDictionary(static one => one.Key, static one => one.Value, StringComparer.Ordinal);
        var consistency = row[1] == "global" ? "leader-based" : "leaderless";
        return new SchemaKeyspace(row[0], consistency, strategy, replicas, row[2] != "false", strategy == "LocalStrategy", null, tables);
    }

    /// <summary>Reads the options that Coterie honours. The other columns exist for drivers, and are equal for all tables.</summary>
    private static Dictionary<string, string> Options(IReadOnlyList<string> row)
    {
        var options = new Dictionary<string, string>(StringComparer.Ordinal);
        if (row[0].Length > 0)
        {
            options["comment"] = CqlText.Text(row[0]);
        }

        if (row[1] is not ("0" or "null"))
        {
            options["default_time_to_live"] = row[1];
        }

        options["gc_grace_seconds"] = row[2];
        options["read_repair"] = CqlText.Text(row[3]);
        options["speculative_retry"] = CqlText.Text(row[4]);
        foreach (var (name, value) in TableOption.InExtensions(Extensions(row)))
        {
            options[name] = value;
        }

        return options;
    }

    /// <summary>Decodes the blobs of a table's extensions as text.</summary>
    private static Dictionary<string, string> Extensions(IReadOnlyList<string> row) => SchemaText.Map(row[5])
        .Where(static one => one.Value is ['0', 'x', ..])
        .ToDictionary(static one => one.Key, static one => Encoding.UTF8.GetString(Convert.FromHexString(one.Value[2..])));

    private static int Rank(SchemaColumn column) => column.Kind switch { "partition_key" => 0, "clustering" => 1, "static" => 2, _ => 3 };
}
