using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coterie.WebConsole.Schema;

/// <summary>All keyspaces and the names of their tables: the response of <c>/api/schema</c>.</summary>
/// <param name="IsCut">Whether the list was truncated at the table limit.</param>
public sealed record SchemaIndex(IReadOnlyList<SchemaKeyspace> Keyspaces, bool IsCut);

/// <param name="Consistency">leaderless or leader-based.</param>
/// <param name="Strategy">The replication strategy's class name, without its package.</param>
/// <param name="Replicas">The replica counts by data centre, or the single key <c>replication_factor</c> for SimpleStrategy.</param>
/// <param name="IsSystem">Whether it is a built-in keyspace, which is local to each node.</param>
/// <param name="Cql">DESCRIBE's statement; null for a system keyspace.</param>
public sealed record SchemaKeyspace(
    string Name, string Consistency, string Strategy, IReadOnlyDictionary<string, string> Replicas, bool DurableWrites, bool IsSystem, string? Cql, IReadOnlyList<string> Tables);

/// <summary>A table: the response of <c>/api/schema/{keyspace}/{table}</c>.</summary>
/// <param name="Columns">The columns, starting with those of the primary key in key order.</param>
/// <param name="Options">The options that Coterie honours, as CQL literals.</param>
/// <param name="Cql">DESCRIBE's statements for the table's types, the table and its indexes; null for system and DynamoDB tables.</param>
public sealed record SchemaTable(string Keyspace, string Name, IReadOnlyList<SchemaColumn> Columns, IReadOnlyDictionary<string, string> Options, string? Cql)
{
    /// <summary>The table's name in DynamoDB's API; null for a CQL table.</summary>
    public string? DynamoDbName { get; init; }
}

/// <param name="Kind">partition_key, clustering, static or regular.</param>
/// <param name="Position">The index within the partition key or clustering key; −1 for other columns.</param>
/// <param name="Order">asc or desc for a clustering column, otherwise none.</param>
public sealed record SchemaColumn(string Name, string Kind, int Position, string Type, string Order);

/// <summary>The reason why a schema request failed.</summary>
public sealed record SchemaProblem(string Problem);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(SchemaIndex))]
[JsonSerializable(typeof(SchemaTable))]
[JsonSerializable(typeof(SchemaProblem))]
internal sealed partial class SchemaJson : JsonSerializerContext;

/// <summary>Limits on how much of the schema is read and shown.</summary>
internal static class SchemaLimits
{
    public const int TablesMax = 20_000;

    /// <summary>The number of keyspaces, and of tables per keyspace, that are shown at a time.</summary>
    public const int ShownStep = 50;

    public const int FilterLengthMax = 100;
}
