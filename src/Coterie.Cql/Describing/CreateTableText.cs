using System.Globalization;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Cql.Describing;

/// <summary>Generates CREATE TABLE text with all options, including those with default values.</summary>
internal static class CreateTableText
{
    /// <param name="withInternals">Includes the table's id, and statements that create each dropped column and drop it again.</param>
    public static string Of(TableSchema table, bool withInternals)
    {
        List<DroppedColumn> dropped = withInternals ? [.. table.Dropped.Values] : [];
        var create = $"CREATE TABLE {Definition(table, withInternals, Options(table.Options), dropped.Where(column => table.Column(column.Name) is null))}";
        return string.Join('\n', dropped.SelectMany(column => Alterations(table, column)).Prepend(create));
    }

    /// <summary>The structure of a virtual table, as a CQL comment.</summary>
    public static string OfVirtual(TableSchema table, bool withId) =>
        CreateText.NotToBeCreated("table", CqlText.Name(table.Keyspace, table.Name), Definition(table, withId, [Comment(table.Options)]));

    /// <summary>Describes a DynamoDB table as a CQL comment, since running CREATE TABLE would create a plain CQL table under its name. Uses line comments,
    /// because a key attribute's name could contain the end of a block comment.</summary>
    public static string OfItems(TableSchema table, bool withId)
    {
        var what = table.IsCompanion() ? "belongs to Coterie itself" : $"is {CqlText.Text(ItemSchema.NameOf(table))} in DynamoDB's API";
        return $"-- This table {what}, and cannot be recreated with CQL. Structure, for reference:\nTABLE {Definition(table, withId, [Comment(table.Options)])}".ReplaceLineEndings("\n-- ");
    }

    private static string Definition(TableSchema table, bool withId, IEnumerable<string> others, IEnumerable<DroppedColumn>? dropped = null)
    {
        List<string> options = [.. withId ? (string[])[$"ID = {table.Id}"] : [], .. table.Clustering.IsEmpty ? (string[])[] : [ClusteringOrder(table)], .. others];
        return $"{CqlText.Name(table.Keyspace, table.Name)} (\n{string.Join(",\n", Lines(table, dropped ?? []))}\n) WITH {string.Join("\n    AND ", options)};";
    }

    private static IEnumerable<string> Lines(TableSchema table, IEnumerable<DroppedColumn> dropped)
    {
        var isOneColumn = table.PartitionKey.Length == 1 && table.Clustering.IsEmpty;
        foreach (var column in table.Columns.OrderBy(static column => column.Kind).ThenBy(static column => column.Type.IsMultiCell))
        {
            yield return $"    {Column(column.Name, column.Type, column.Kind)}{(column.Kind == ColumnKind.PartitionKey && isOneColumn ? " PRIMARY KEY" : "")}";
        }

        foreach (var column in dropped)
        {
            // Show a dropped column as a blob if it used a user-defined type, since that type may no longer exist.
            yield return $"    {Column(column.Name, column.Type.UserTypes.Any() ? NativeType.Blob : column.Type, column.Kind)}";
        }

        if (!isOneColumn)
        {
            var partition = string.Join(", ", table.PartitionKey.Select(static column => CqlText.Name(column.Name)));
            var key = table.PartitionKey.Length == 1 ? partition : $"({partition})";
            yield return $"    PRIMARY KEY ({string.Join(", ", table.Clustering.Select(static column => CqlText.Name(column.Name)).Prepend(key))})";
        }
    }

    private static IEnumerable<string> Alterations(TableSchema table, DroppedColumn dropped)
    {
        var alter = $"ALTER TABLE {CqlText.Name(table.Keyspace, table.Name)}";
        yield return string.Create(CultureInfo.InvariantCulture, $"{alter} DROP {CqlText.Name(dropped.Name)} USING TIMESTAMP {dropped.DroppedAt.Microseconds()};");
        if (table.Column(dropped.Name) is { } added)
        {
            yield return $"{alter} ADD {Column(added.Name, added.Type, added.Kind)};";
        }
    }

    private static string Column(string name, CqlType type, ColumnKind kind) => $"{CqlText.Name(name)} {type.CqlName}{(kind == ColumnKind.Static ? " static" : "")}";

    private static string ClusteringOrder(TableSchema table) =>
        $"CLUSTERING ORDER BY ({string.Join(", ", table.Clustering.Select(static column => $"{CqlText.Name(column.Name)} {(column.Descending ? "DESC" : "ASC")}"))})";

    private static IEnumerable<string> Options(TableOptions options)
    {
        var shown = new ShownOptions(options);
        yield return $"additional_write_policy = {CqlText.Text(shown.AdditionalWritePolicy)}";
        yield return $"allow_auto_snapshot = {Boolean(shown.Boolean("allow_auto_snapshot") ?? true)}";
        yield return $"bloom_filter_fp_chance = {Number(shown.BloomFilterChance())}";
        yield return $"caching = {CqlText.Map(shown.Caching())}";
        yield return $"cdc = {Boolean(shown.Boolean("cdc") ?? false)}";
        yield return Comment(options);
        yield return $"compaction = {CqlText.Map(shown.Compaction())}";
        yield return $"compression = {CqlText.Map(shown.Compression())}";
        yield return $"memtable = {CqlText.Text(shown.Text("memtable", "default"))}";
        yield return $"crc_check_chance = {Number(shown.Double("crc_check_chance", 1.0))}";
        yield return $"default_time_to_live = {options.DefaultTimeToLiveSeconds}";
        yield return "extensions = {}";
        yield return string.Create(CultureInfo.InvariantCulture, $"gc_grace_seconds = {(long)options.GcGrace.TotalSeconds}");
        yield return $"incremental_backups = {Boolean(shown.Boolean("incremental_backups") ?? true)}";
        yield return $"max_index_interval = {shown.Int("max_index_interval", 2048)}";
        yield return $"memtable_flush_period_in_ms = {shown.Int("memtable_flush_period_in_ms", 0)}";
        yield return $"min_index_interval = {shown.Int("min_index_interval", 128)}";
        yield return $"read_repair = '{shown.ReadRepair}'";
        yield return $"speculative_retry = '{shown.SpeculativeRetry}'";
        foreach (var (name, value) in TableOption.InExtensions(TableOption.ExtensionsOf(options)))
        {
            yield return $"{name} = {value}";
        }
    }

    private static string Comment(TableOptions options) => $"comment = {CqlText.Text(options.Comment)}";

    private static string Boolean(bool value) => value ? "true" : "false";

    /// <summary>Formats a number with a decimal point, even if it is whole.</summary>
    private static string Number(double value) => value.ToString("0.0##############", CultureInfo.InvariantCulture);
}
