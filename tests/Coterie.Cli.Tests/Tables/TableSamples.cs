namespace Coterie.Cli.Tests.Tables;

/// <summary>A sample table: either it has one option that is not the default, or it represents one kind of table.</summary>
/// <param name="Statements">Create the table and write one row. Null for a table of DynamoDB's API.</param>
internal sealed record TableSample(string Keyspace, string Name, string[]? Statements)
{
    public override string ToString() => $"{Keyspace}.{Name}";
}

/// <summary>The tables that <see cref="TableOperationTests"/> takes through every operation. A new option needs a value here.</summary>
internal static class TableSamples
{
    private const string Key = "00000000-0000-4000-8000-000000000001";
    private const string Replication = "replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 1}";

    public static Dictionary<string, string> Options { get; } = new()
    {
        ["comment"] = "'it''s kept'",

        // Alone, a default TTL turns early sweeps on in CREATE, but not in ALTER.
        ["default_time_to_live"] = "900000 AND sweep_expired = 'after_grace'",
        ["gc_grace_seconds"] = "7000",
        ["max_ttl"] = "900000",
        ["read_repair"] = "'ASYNC'",
        ["speculative_retry"] = "'MIN(90p,50ms)'",
        ["timestamps"] = "'server'",
        ["conflicts"] = "'add_wins'",
        ["sweep_expired"] = "'early'",
        ["feed"] = "{'shards': 2, 'keep_seconds': 5000}",
        ["additional_write_policy"] = "'50ms'",
        ["allow_auto_snapshot"] = "false",
        ["bloom_filter_fp_chance"] = "0.05",
        ["caching"] = "{'keys': 'NONE', 'rows_per_partition': '7'}",
        ["cdc"] = "true",
        ["compaction"] = "{'class': 'LeveledCompactionStrategy'}",
        ["compression"] = "{'class': 'ZstdCompressor'}",
        ["crc_check_chance"] = "0.5",
        ["incremental_backups"] = "false",
        ["max_index_interval"] = "4096",
        ["memtable"] = "'trie'",
        ["memtable_flush_period_in_ms"] = "60000",
        ["min_index_interval"] = "64",
    };

    public static string[] Keyspaces { get; } =
    [
        $"CREATE KEYSPACE k WITH {Replication} AND durable_writes = false",
        $"CREATE KEYSPACE g WITH {Replication} AND consistency = 'global'",
        "CREATE TYPE k.place (street text)",
        "CREATE TYPE g.place (street text)",
    ];

    /// <summary>All samples. The leader-based keyspace <c>g</c> cannot have add-wins or counter tables, so it lacks those.</summary>
    public static TableSample[] All { get; } =
    [
        .. Of("k"),
        .. Of("g").Where(static sample => sample.Name != "conflicts"),
        new("k", "counted", ["CREATE TABLE k.counted (p int PRIMARY KEY, n counter)", "UPDATE k.counted SET n = n + 1 WHERE p = 1"]),
        new("dynamodb", "global", null),
        new("dynamodb_leaderless", "agreed", null),
        new("dynamodb_leaderless", "eventual", null),
        new("dynamodb_leaderless", "regional", null),
    ];

    /// <summary>The requests that create a table of DynamoDB's API, whose name is its kind, and write one item.</summary>
    public static (string Operation, string Fields)[] RequestsFor(string kind) =>
    [
        ("CreateTable", $$$"""
            "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}], {{{FieldsOf(kind)}}},
            "BillingMode": "PAY_PER_REQUEST", "OnDemandThroughput": {"MaxReadRequestUnits": 5}, "TableClass": "STANDARD_INFREQUENT_ACCESS",
            "SSESpecification": {"Enabled": true},
            "Tags": [{"Key": "coterie:consistency", "Value": "{{{kind}}}"}, {"Key": "team", "Value": "shop"}]
            """),
        ("UpdateTimeToLive", """ "TimeToLiveSpecification": {"Enabled": true, "AttributeName": "until"} """),
        ("PutItem", """ "Item": {"id": {"N": "1"}, "v": {"S": "a"}} """),
    ];

    /// <summary>
    /// Returns the fields of the CreateTable request that depend on the table's kind. Only a global table can have a
    /// global index and a stream.
    /// </summary>
    private static string FieldsOf(string kind) => kind == "global"
        ? """
          "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "N"}, {"AttributeName": "v", "AttributeType": "S"}],
          "GlobalSecondaryIndexes": [
              {"IndexName": "by-v", "KeySchema": [{"AttributeName": "v", "KeyType": "HASH"}], "Projection": {"ProjectionType": "ALL"}}],
          "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "OLD_IMAGE"}
          """
        : $$"""
          "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "N"}],
          "DeletionProtectionEnabled": {{(kind == "eventual" ? "true" : "false")}}
          """;

    private static IEnumerable<TableSample> Of(string keyspace) =>
    [
        .. Options.Select(option => Sample(keyspace, option.Key, $"PRIMARY KEY (p, c)) WITH {option.Key} = {option.Value}")),
        Sample(keyspace, "plain", "PRIMARY KEY (p, c))"),
        Sample(keyspace, "shaped", "s int static, u place, PRIMARY KEY (p, c)) WITH CLUSTERING ORDER BY (c DESC)"),
        Sample(
            keyspace,
            "indexed",
            "t text, m map<int, int>, PRIMARY KEY (p, c))",
            $"CREATE INDEX by_key ON {keyspace}.indexed (keys(m))",
            $"CREATE INDEX by_text ON {keyspace}.indexed (t) USING 'sai' WITH OPTIONS = {{'case_sensitive': 'false'}}"),
    ];

    private static TableSample Sample(string keyspace, string name, string rest, params string[] more) => new(
        keyspace,
        name,
        [
            $"CREATE TABLE {keyspace}.{name} (p int, c uuid, v int, {rest}",
            .. more,
            $"INSERT INTO {keyspace}.{name} (p, c, v) VALUES (1, {Key}, 1)",
        ]);
}
