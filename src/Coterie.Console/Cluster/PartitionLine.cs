using Coterie.Host.Admin.Partitions;

namespace Coterie.WebConsole.Cluster;

/// <summary>A problem partition: hot, huge, or read with many deleted rows.</summary>
/// <param name="Table">The table, as keyspace.table.</param>
/// <param name="Key">The partition key in CQL syntax; empty if the read covered several partitions.</param>
/// <param name="Value">The figure that ranks the partitions of one kind, from the node with the highest.</param>
/// <param name="What">That figure as display text.</param>
/// <param name="At">The nodes that reported the partition.</param>
public sealed record PartitionLine(PartitionKind Kind, string Table, string Key, long Value, string What, IReadOnlyList<string> At, DateTimeOffset SeenAt)
{
    /// <summary>The number of worst partitions listed for each kind.</summary>
    private const int Max = 20;

    /// <summary>Merges all nodes' reports, with one line per partition even if several replicas reported it.</summary>
    internal static IReadOnlyList<PartitionLine> Of(IEnumerable<(string Node, PartitionsReport Report)> reports) =>
    [
        .. reports.SelectMany(static one => Of(one.Report, one.Node))
            .GroupBy(static line => (line.Kind, line.Table, line.Key))
            .Select(static same => same.MaxBy(static line => line.Value)! with { At = [.. same.SelectMany(static line => line.At)], SeenAt = same.Max(static line => line.SeenAt) })
            .GroupBy(static line => line.Kind)
            .OrderBy(static kind => kind.Key)
            .SelectMany(static kind => kind.OrderByDescending(static line => line.Value).Take(Max)),
    ];

    private static IEnumerable<PartitionLine> Of(PartitionsReport report, string node) =>
    [
        .. report.Hot.Select(one => new PartitionLine(
            PartitionKind.Hot,
            $"{one.Keyspace}.{one.Table}",
            one.Key,
            one.RequestsPerSecond,
            $"hot: {ClusterText.Count(one.RequestsPerSecond, "request", "requests")} a second, {ClusterText.Percent(one.Share)} of the node's",
            [node],
            one.SeenAt)),
        .. report.Huge.Select(one => new PartitionLine(PartitionKind.Huge, $"{one.Keyspace}.{one.Table}", one.Key, one.Bytes, $"huge: {ClusterText.Bytes(one.Bytes)}", [node], one.SeenAt)),
        .. report.Deleted.Select(one => new PartitionLine(
            PartitionKind.DeletedRows, $"{one.Keyspace}.{one.Table}", one.Key, one.Rows, $"{ClusterText.Count(one.Rows, "deleted row", "deleted rows")} in one read", [node], one.SeenAt)),
    ];
}

public enum PartitionKind
{
    Hot,
    Huge,
    DeletedRows,
}
