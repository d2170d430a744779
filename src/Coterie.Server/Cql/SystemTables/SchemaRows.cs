using System.Globalization;
using Coterie.Cql.Describing;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>
/// The rows of <c>system_schema</c>: keyspaces, tables and columns. They include every value that drivers need: the <c>compound</c> flag,
/// and non-null <c>*_chance</c> options and clustering orders (docs/compatibility.md).
/// </summary>
internal static class SchemaRows
{
    private const string Strategies = "org.apache.cassandra.locator.";

    public static IEnumerable<SystemRow> Keyspaces(SystemSource source) => All(source.Metadata).Select(k => new SystemRow
    {
        ["keyspace_name"] = SystemValue.Text(k.Name),
        ["consistency"] = SystemValue.Text(k.IsLeaderBased ? "global" : "eventual"),
        ["durable_writes"] = SystemValue.Boolean(k.DurableWrites),
        ["provisional_factors"] = SystemValue.Set(k.Provisional.Select(static name => name.Length == 0 ? "replication_factor" : name)),
        ["replication"] = SystemValue.Map(Replication(k)),
    });

    public static IEnumerable<SystemRow> Tables(SystemSource source) => All(source.Metadata).SelectMany(k => k.VisibleTables).Select(Table);

    /// <summary>The rows of <c>system.feed_periods</c>, by which a client learns of a break among records that have expired.</summary>
    public static IEnumerable<SystemRow> FeedPeriods(SystemSource source) =>
        from keyspace in source.Metadata.Keyspaces.Values
        from table in keyspace.Tables.Values
        let feed = table.Options.Feed
        where feed is not null
        select new SystemRow
        {
            ["table_id"] = SystemValue.Uuid(table.Id),
            ["is_on"] = SystemValue.Boolean(feed.IsOn),
            ["period"] = SystemValue.Int(feed.Period),
        };

    public static IEnumerable<SystemRow> Columns(SystemSource source) =>
        All(source.Metadata).SelectMany(k => k.VisibleTables).SelectMany(t => t.Columns.Select(c => Column(t, c)));

    public static IEnumerable<SystemRow> DroppedColumns(SystemSource source) =>
        All(source.Metadata).SelectMany(static k => k.VisibleTables).SelectMany(static t => t.Dropped.Values.Select(c => new SystemRow
        {
            ["keyspace_name"] = SystemValue.Text(t.Keyspace),
            ["table_name"] = SystemValue.Text(t.Name),
            ["column_name"] = SystemValue.Text(c.Name),
            ["dropped_time"] = SystemValue.Timestamp(c.DroppedAt),
            ["kind"] = SystemValue.Text(KindOf(c.Kind)),
            ["type"] = SystemValue.Text(c.Type.CqlName),
        }));

    public static IEnumerable<SystemRow> Types(SystemSource source) => source.Metadata.Keyspaces.Values.SelectMany(static k => k.Types.Values).Select(static type => new SystemRow
    {
        ["keyspace_name"] = SystemValue.Text(type.Keyspace),
        ["type_name"] = SystemValue.Text(type.Name),
        ["field_names"] = SystemValue.List([.. type.Fields.Select(static field => field.Name)]),
        ["field_types"] = SystemValue.List([.. type.Fields.Select(static field => field.Type.CqlName)]),
    });

    public static IEnumerable<SystemRow> Indexes(SystemSource source) =>
        source.Metadata.Keyspaces.Values.SelectMany(static k => k.VisibleTables).SelectMany(static t => t.Indexes.Values.Select(index => new SystemRow
        {
            ["keyspace_name"] = SystemValue.Text(t.Keyspace),
            ["table_name"] = SystemValue.Text(t.Name),
            ["index_name"] = SystemValue.Text(index.Name),
            ["kind"] = SystemValue.Text(index.ClassName is null ? "COMPOSITES" : "CUSTOM"),
            ["options"] = SystemValue.Map(index.Options.Append(new("target", index.TargetText(t.Column(index.Column)!))).Concat(index.ClassName is { } name ? [new("class_name", name)] : [])),
        }));

    private static IEnumerable<KeyspaceSchema> All(ClusterMetadata metadata) => metadata.Keyspaces.Values
        .Concat(SystemTableDefinitions.Keyspaces.Values.Where(static keyspace => !VirtualRows.IsVirtual(keyspace.Name)));

    private static IEnumerable<KeyValuePair<string, string>> Replication(KeyspaceSchema keyspace)
    {
        if (SystemTableDefinitions.Keyspaces.ContainsKey(keyspace.Name))
        {
            return [new("class", Strategies + "LocalStrategy")];
        }

        return keyspace.RequestedReplication switch
        {
            SimpleStrategy simple => [new("class", Strategies + nameof(SimpleStrategy)), new("replication_factor", Number(simple.ReplicationFactor))],
            NetworkTopologyStrategy network => network.ReplicationFactors.Select(p => KeyValuePair.Create(p.Key, Number(p.Value)))
                .Prepend(new("class", Strategies + nameof(NetworkTopologyStrategy))),
            _ => throw new InvalidOperationException($"The strategy {keyspace.RequestedReplication} has no name."),
        };
    }

    private static SystemRow Table(TableSchema table)
    {
        var options = table.Options;
        var kept = new ShownOptions(options);
        return new SystemRow
        {
            ["keyspace_name"] = SystemValue.Text(table.Keyspace),
            ["table_name"] = SystemValue.Text(table.Name),
            ["flags"] = SystemValue.Set(table.IsCounter ? ["compound", "counter"] : ["compound"]),
            ["id"] = SystemValue.Uuid(table.Id),
            ["comment"] = SystemValue.Text(options.Comment),
            ["default_time_to_live"] = SystemValue.Int(options.DefaultTimeToLiveSeconds),
            ["gc_grace_seconds"] = SystemValue.Int((int)Math.Min(int.MaxValue, options.GcGrace.TotalSeconds)),
            ["read_repair"] = SystemValue.Text(kept.ReadRepair),
            ["speculative_retry"] = SystemValue.Text(kept.SpeculativeRetry),
            ["additional_write_policy"] = SystemValue.Text(kept.AdditionalWritePolicy),
            ["allow_auto_snapshot"] = SystemValue.Boolean(kept.Boolean("allow_auto_snapshot")),
            ["bloom_filter_fp_chance"] = SystemValue.Double(kept.BloomFilterChance()),
            ["caching"] = SystemValue.Map(kept.Caching()),
            ["cdc"] = SystemValue.Boolean(kept.Boolean("cdc")),
            ["compaction"] = SystemValue.Map(kept.Compaction()),
            ["compression"] = SystemValue.Map(kept.Compression()),
            ["crc_check_chance"] = SystemValue.Double(kept.Double("crc_check_chance", 1.0)),
            ["dclocal_read_repair_chance"] = SystemValue.Double(0.0),
            ["extensions"] = SystemValue.Map(Extensions(table)),
            ["incremental_backups"] = SystemValue.Boolean(kept.Boolean("incremental_backups")),
            ["max_index_interval"] = SystemValue.Int(kept.Int("max_index_interval", 2048)),
            ["memtable"] = kept.Text("memtable", "default") is not "default" and var memtable ? SystemValue.Text(memtable) : null,
            ["memtable_flush_period_in_ms"] = SystemValue.Int(kept.Int("memtable_flush_period_in_ms", 0)),
            ["min_index_interval"] = SystemValue.Int(kept.Int("min_index_interval", 128)),
            ["read_repair_chance"] = SystemValue.Double(0.0),
        };
    }

    /// <summary>Coterie's own table options, for the <c>extensions</c> column that Cassandra provides for third parties.</summary>
    private static IEnumerable<KeyValuePair<string, string>> Extensions(TableSchema table) => TableOption.ExtensionsOf(table.Options)
        .Concat(table.Options.Items is null ? [] : [new(ItemSchema.Extension, ItemSchema.NameOf(table))]);

    public static SystemRow Column(TableSchema table, ColumnSchema column) => new()
    {
        ["keyspace_name"] = SystemValue.Text(table.Keyspace),
        ["table_name"] = SystemValue.Text(table.Name),
        ["column_name"] = SystemValue.Text(column.Name),
        ["column_name_bytes"] = SystemValue.Text(column.Name),
        ["clustering_order"] = SystemValue.Text(column.Kind != ColumnKind.Clustering ? "none" : column.Descending ? "desc" : "asc"),
        ["kind"] = SystemValue.Text(KindOf(column.Kind)),
        ["position"] = SystemValue.Int(column.IsKey ? column.Position : -1),
        ["type"] = SystemValue.Text(column.Type.CqlName),
    };

    private static string KindOf(ColumnKind kind) => kind switch
    {
        ColumnKind.PartitionKey => "partition_key",
        ColumnKind.Clustering => "clustering",
        ColumnKind.Static => "static",
        _ => "regular",
    };

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
