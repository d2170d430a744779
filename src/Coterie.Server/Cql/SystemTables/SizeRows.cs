using System.Globalization;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>
/// How much is in the tables of this node, as far as counts of entries and the size of all of them tell: <c>system_views.disk_usage</c>, and <c>system.size_estimates</c> and
/// <c>system.table_estimates</c> for the ranges whose first replica this node is. Who reads a whole table in parts, as Spark does, cuts it by these; so the rows of all nodes make the table once.
/// </summary>
internal static class SizeRows
{
    private const long Mebibyte = 1024 * 1024;

    public static IEnumerable<SystemRow> Estimates(SystemSource source) => Estimates(source, static range => range.IsFirst, null);

    /// <summary>Also of the ranges whose first replica in its data centre this node is.</summary>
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

    /// <param name="type">Of the ranges; null: the table does not tell kinds of them apart.</param>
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

    /// <summary>The ranges that are kept here. What goes over the end of the ring is two.</summary>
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

    /// <param name="IsFirst">Of its replicas this node is the first.</param>
    private readonly record struct KeptRange(long Start, long End, double Share, bool IsFirst, bool IsFirstInDatacenter);
}
