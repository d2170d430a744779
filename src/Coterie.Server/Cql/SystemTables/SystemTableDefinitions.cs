using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>
/// The schemas of the system tables that drivers and tools query, with the names and types of Cassandra 4.1 (<c>SystemKeyspace</c>,
/// <c>SchemaKeyspace</c>). Columns use CQL syntax; <c>*</c> marks partition key columns and <c>+</c> clustering columns. Collections are
/// frozen, which drivers cannot notice because the rows are generated, not stored.
/// </summary>
internal static class SystemTableDefinitions
{
    private const string TableParameters =
        "additional_write_policy text, allow_auto_snapshot boolean, bloom_filter_fp_chance double, caching frozen<map<text, text>>, cdc boolean, comment text, " +
        "compaction frozen<map<text, text>>, compression frozen<map<text, text>>, crc_check_chance double, dclocal_read_repair_chance double, " +
        "default_time_to_live int, extensions frozen<map<text, blob>>, gc_grace_seconds int, id uuid, incremental_backups boolean, max_index_interval int, " +
        "memtable text, memtable_flush_period_in_ms int, min_index_interval int, read_repair text, read_repair_chance double, speculative_retry text";

    private static readonly (string Keyspace, string Table, string Comment, string Columns)[] Definitions =
    [
        (SystemKeyspaces.System, "local", "information about the local node",
            "*key text, bootstrapped text, broadcast_address inet, broadcast_port int, cluster_name text, cql_version text, data_center text, " +
            "gossip_generation int, host_id uuid, listen_address inet, listen_port int, native_protocol_version text, partitioner text, rack text, " +
            "release_version text, rpc_address inet, rpc_port int, schema_version uuid, tokens frozen<set<text>>, truncated_at frozen<map<uuid, blob>>"),
        (SystemKeyspaces.System, "peers", "information about known peers in the cluster",
            "*peer inet, data_center text, host_id uuid, preferred_ip inet, rack text, release_version text, rpc_address inet, " +
            "schema_version uuid, tokens frozen<set<text>>"),
        (SystemKeyspaces.System, "peers_v2", "information about known peers in the cluster",
            "*peer inet, +peer_port int, data_center text, host_id uuid, native_address inet, native_port int, preferred_ip inet, " +
            "preferred_port int, rack text, release_version text, schema_version uuid, tokens frozen<set<text>>"),
        (SystemKeyspaces.System, "member_names", "host names of the members that have one", "*host_id uuid, host text"),
        (SystemKeyspaces.System, "format_level", "the format level that the cluster uses", "*level int"),
        (SystemKeyspaces.System, "feed_periods", "for each feed, whether it is on, and a number that rises with its breaks",
            "*table_id uuid, is_on boolean, period int"),
        (SystemKeyspaces.System, "prepared_statements", "prepared statements", "*prepared_id blob, logged_keyspace text, query_string text"),
        (SystemKeyspaces.System, "size_estimates", "per-table primary range size estimates, table is deprecated in favor of table_estimates",
            "*keyspace_name text, +table_name text, +range_start text, +range_end text, mean_partition_size bigint, partitions_count bigint"),
        (SystemKeyspaces.System, "table_estimates", "per-table range size estimates",
            "*keyspace_name text, +table_name text, +range_type text, +range_start text, +range_end text, mean_partition_size bigint, partitions_count bigint"),
        (SystemKeyspaces.System, "IndexInfo", "built column indexes", "*table_name text, +index_name text, value blob"),
        (SystemKeyspaces.System, "built_views", "built views", "*keyspace_name text, +view_name text, status_replicated boolean"),
        (SystemKeyspaces.System, "view_builds_in_progress", "views builds current progress",
            "*keyspace_name text, +view_name text, +start_token text, +end_token text, keys_built bigint, last_token text"),
        (SystemKeyspaces.Schema, "keyspaces", "keyspace definitions",
            "*keyspace_name text, consistency text, durable_writes boolean, provisional_factors frozen<set<text>>, "
            + "replication frozen<map<text, text>>"),
        (SystemKeyspaces.Schema, "tables", "table definitions", "*keyspace_name text, +table_name text, flags frozen<set<text>>, " + TableParameters),
        (SystemKeyspaces.Schema, "columns", "column definitions",
            "*keyspace_name text, +table_name text, +column_name text, clustering_order text, column_name_bytes blob, kind text, position int, type text"),
        (SystemKeyspaces.Schema, "dropped_columns", "dropped column registry", "*keyspace_name text, +table_name text, +column_name text, dropped_time timestamp, kind text, type text"),
        (SystemKeyspaces.Schema, "triggers", "trigger definitions", "*keyspace_name text, +table_name text, +trigger_name text, options frozen<map<text, text>>"),
        (SystemKeyspaces.Schema, "views", "view definitions",
            "*keyspace_name text, +view_name text, base_table_id uuid, base_table_name text, include_all_columns boolean, where_clause text, " + TableParameters),
        (SystemKeyspaces.Schema, "indexes", "secondary index definitions", "*keyspace_name text, +table_name text, +index_name text, kind text, options frozen<map<text, text>>"),
        (SystemKeyspaces.Schema, "types", "user defined type definitions", "*keyspace_name text, +type_name text, field_names frozen<list<text>>, field_types frozen<list<text>>"),
        (SystemKeyspaces.Schema, "functions", "user defined function definitions",
            "*keyspace_name text, +function_name text, +argument_types frozen<list<text>>, argument_names frozen<list<text>>, body text, " +
            "called_on_null_input boolean, language text, return_type text"),
        (SystemKeyspaces.Schema, "aggregates", "user defined aggregate definitions",
            "*keyspace_name text, +aggregate_name text, +argument_types frozen<list<text>>, final_func text, initcond text, return_type text, " +
            "state_func text, state_type text"),
        (SystemKeyspaces.Schema, "column_masks", "column dynamic data masks",
            "*keyspace_name text, +table_name text, +column_name text, function_argument_nulls frozen<list<boolean>>, function_argument_types frozen<list<text>>, " +
            "function_argument_values frozen<list<text>>, function_keyspace text, function_name text"),
        (SystemKeyspaces.Auth, "roles", "role definitions", "*role text, can_login boolean, is_superuser boolean, member_of frozen<set<text>>, salted_hash text"),
        (SystemKeyspaces.Auth, "role_members", "role memberships lookup table", "*role text, +member text"),
        (SystemKeyspaces.Auth, "role_permissions", "permissions granted to db roles", "*role text, +resource text, permissions frozen<set<text>>"),
        (SystemKeyspaces.Views, "clients", "currently connected clients",
            "*address inet, +port int, client_options frozen<map<text, text>>, connection_stage text, driver_name text, driver_version text, " +
            "hostname text, keyspace_name text, protocol_version int, request_count bigint, ssl_cipher_suite text, ssl_enabled boolean, ssl_protocol text, username text"),
        (SystemKeyspaces.Views, "disk_usage", "", "*keyspace_name text, *table_name text, mebibytes bigint"),
        (SystemKeyspaces.Views, "sai_column_indexes", "indexes, and whether this node has built them",
            "*keyspace_name text, +index_name text, column_name text, is_building boolean, is_queryable boolean, table_name text"),
        (SystemKeyspaces.Views, "settings", "current settings", "*name text, value text"),
        (SystemKeyspaces.Views, "sstable_tasks", "current sstable tasks",
            "*keyspace_name text, +table_name text, +task_id timeuuid, completion_ratio double, kind text, progress bigint, sstables int, " +
            "target_directory text, total bigint, total_compressed bigint, unit text"),
        (SystemKeyspaces.VirtualSchema, "keyspaces", "virtual keyspace definitions", "*keyspace_name text"),
        (SystemKeyspaces.VirtualSchema, "tables", "virtual table definitions", "*keyspace_name text, +table_name text, comment text"),
        (SystemKeyspaces.VirtualSchema, "columns", "virtual column definitions",
            "*keyspace_name text, +table_name text, +column_name text, clustering_order text, column_name_bytes blob, kind text, position int, type text"),
        (SystemKeyspaces.Traces, "sessions", "tracing sessions", "*session_id uuid, client inet, command text, coordinator inet, coordinator_port int, duration int, " +
            "parameters frozen<map<text, text>>, request text, started_at timestamp"),
        (SystemKeyspaces.Traces, "events", "tracing events", "*session_id uuid, +event_id timeuuid, activity text, source inet, source_elapsed int, source_port int, thread text"),
    ];

    /// <summary>All system keyspaces, with their tables.</summary>
    public static ImmutableSortedDictionary<string, KeyspaceSchema> Keyspaces { get; } = Build();

    private static ImmutableSortedDictionary<string, KeyspaceSchema> Build()
    {
        var keyspaces = ImmutableSortedDictionary.CreateBuilder<string, KeyspaceSchema>(StringComparer.Ordinal);
        foreach (var group in Definitions.GroupBy(d => d.Keyspace))
        {
            var tables = group.ToImmutableSortedDictionary(d => d.Table, d => Table(d.Keyspace, d.Table, d.Comment, d.Columns), StringComparer.Ordinal);
            keyspaces.Add(group.Key, new KeyspaceSchema(group.Key, new SimpleStrategy(1), true, tables));
        }

        return keyspaces.ToImmutable();
    }

    private static TableSchema Table(string keyspace, string name, string comment, string definition)
    {
        var columns = ImmutableArray.CreateBuilder<ColumnSchema>();
        var partition = 0;
        var clustering = 0;
        foreach (var column in Split(definition).Order(StringComparer.Ordinal))
        {
            var space = column.IndexOf(' ', StringComparison.Ordinal);
            var type = CqlTypeParser.Parse(column.AsSpan(space + 1));
            columns.Add(column[0] switch
            {
                '*' => new ColumnSchema(column[1..space], ColumnKind.PartitionKey, type, partition++, false, default),
                '+' => new ColumnSchema(column[1..space], ColumnKind.Clustering, type, clustering++, false, default),
                _ => new ColumnSchema(column[..space], ColumnKind.Regular, type, -1, false, new ColumnId((ushort)columns.Count)),
            });
        }

        return new TableSchema(keyspace, name, IdOf(keyspace, name), default, InKeyOrder(columns, definition), TableOptions.Default with { Comment = comment, GcGrace = TimeSpan.Zero });
    }

    /// <summary>Positions the clustering columns in definition order instead of name order.</summary>
    private static ImmutableArray<ColumnSchema> InKeyOrder(ImmutableArray<ColumnSchema>.Builder columns, string definition)
    {
        var clustering = Split(definition).Where(c => c[0] == '+').Select(c => c[1..c.IndexOf(' ', StringComparison.Ordinal)]).ToList();
        return [.. columns.Select(c => c.Kind == ColumnKind.Clustering ? c with { Position = clustering.IndexOf(c.Name) } : c)];
    }

    /// <summary>Splits at the commas that are not inside a type's brackets.</summary>
    private static IEnumerable<string> Split(string definition)
    {
        var depth = 0;
        var start = 0;
        for (var i = 0; i <= definition.Length; i++)
        {
            if (i == definition.Length || (definition[i] == ',' && depth == 0))
            {
                yield return definition[start..i].Trim();
                start = i + 1;
            }
            else
            {
                depth += definition[i] switch { '<' => 1, '>' => -1, _ => 0 };
            }
        }
    }

    /// <summary>Derives the table id from its name, so that it is stable and the same on every node.</summary>
    private static Guid IdOf(string keyspace, string name) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes($"{keyspace}.{name}")).AsSpan(0, 16), bigEndian: true);
}
