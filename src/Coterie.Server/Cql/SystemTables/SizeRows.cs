using System.Globalization;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>
/// Table size estimates from entry counts and the node's total size: <c>system_views.disk_usage</c>, <c>system.size_estimates</c> and
/// <c>system.table_estimates</c>. Clients such as Spark split table scans by the last two, so they list only this node's primary ranges,
/// and all nodes' rows together cover a table once.
/// </summary>
internal static class SizeRows
{
    private const long Mebibyte = 1024 * 1024;

    public static IEnumerable<SystemRow> Estimates(SystemSource source) => Estimates(source, static range => range.IsFirst, null);

    /// <summary>The rows of <c>system.table_estimates</c>, which also has the primary ranges within this data centre.</summary>
    public static IEnumerable<SystemRow> EstimatesByRangeType(SystemSource source) =>
        Estimates(source, static range => range.IsFirst, "primary").Concat(Estimates(source, static range => range.IsFirstInDatacenter, "local_primary"));

    public static IEnumerable<SystemRow> DiskUsage(SystemSource source)
    {
        var tables = Tables(source);
        var mean = MeanSize(source, tables);
        return tables.Select(one => new SystemRow
        {
            ["keyspace_name"] = SystemValue.Text(one.Keyspace.Name),
            ["table_name"] = SystemValue.Text(one.Table.Name),
            ["mebibytes"] = SystemValue.BigInt((one.Entries * mean + Mebibyte - 1) / Mebibyte),
        });
    }

    /// <param name="type">The value of the range_type column, or null if the table has no such column.</param>
    private static IEnumerable<SystemRow> Estimates(SystemSource source, Func<KeptRange, bool> isWanted, string? type)
    {
        var tables = Tables(source).FindAll(static one => one.Entries > 0);
        var mean = MeanSize(source, tables);
        return tables.GroupBy(static one => one.Keyspace).SelectMany(group =>
        {
            var ranges = Ranges(source, group.Key);
            var replicated = ranges.Sum(static range => range.Share);
            return group.SelectMany(one => ranges.Where(isWanted).Select(range => new SystemRow
            {
                ["keyspace_name"] = SystemValue.Text(group.Key.Name),
                ["table_name"] = SystemValue.Text(one.Table.Name),
                ["range_type"] = type is null ? null : SystemValue.Text(type),
                ["range_start"] = SystemValue.Text(range.Start.ToString(CultureInfo.InvariantCulture)),
                ["range_end"] = SystemValue.Text(range.End.ToString(CultureInfo.InvariantCulture)),
                ["mean_partition_size"] = SystemValue.BigInt(mean),
                ["partitions_count"] = SystemValue.BigInt((long)(one.Entries * range.Share / replicated)),
            }));
        });
    }

    private static List<(KeyspaceSchema Keyspace, TableSchema Table, long Entries)> Tables(SystemSource source) => source.Metadata.Keyspaces.Values
        .SelectMany(keyspace => keyspace.Tables.Values.Select(table => (keyspace, table, source.Tables.EntriesOf(table.StorageId))))
        .ToList();

    private static long MeanSize(SystemSource source, List<(KeyspaceSchema Keyspace, TableSchema Table, long Entries)> tables) =>
        tables.Sum(static one => one.Entries) is var entries and > 0 ? source.Tables.Bytes() / entries : 0;

    /// <summary>The token ranges that this node replicates. The range that wraps around the ring is split in two.</summary>
    private static List<KeptRange> Ranges(SystemSource source, KeyspaceSchema keyspace)
    {
        var ranges = new List<KeptRange>();
        var datacenter = source.Metadata.Nodes[source.Self].Datacenter;
        var start = long.MinValue;
        foreach (var range in PlacedRange.AllOf(source.Metadata, keyspace))
        {
            var (from, end) = (start, range.End.Value);
            start = end;
            if (range.Present.Any(replica => replica.Id == source.Self))
            {
                var isFirstInDatacenter = range.Present.First(replica => replica.Datacenter == datacenter).Id == source.Self;
                ranges.Add(new KeptRange(from, end == long.MaxValue ? long.MinValue : end, (double)end - from, range.Present[0].Id == source.Self, isFirstInDatacenter));
            }
        }

        return ranges;
    }

    /// <param name="IsFirst">Whether this node is the range's first replica.</param>
    private readonly record struct KeptRange(long Start, long End, double Share, bool IsFirst, bool IsFirstInDatacenter);
}
