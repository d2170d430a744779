using System.Text.Json;
using Coterie.Node;
using Coterie.Replica.Outliers;

namespace Coterie.Host.Admin.Partitions;

/// <summary>Serves <c>/api/partitions</c>: hot or huge partitions, and reads that skip many deleted rows.</summary>
internal sealed class PartitionRoutes(CoterieNode node)
{
    public void AddTo(IDictionary<string, AdminRoute> routes) =>
        routes["/api/partitions"] = (_, _) => new(new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(Report(node.Outliers), PartitionsJson.Default.PartitionsReport)));

    /// <param name="outliers">Null if the node has not started yet.</param>
    internal static PartitionsReport Report(PartitionOutliers? outliers) => outliers is null ? new([], [], []) : new(
        [.. outliers.HotPartitions.Select(static one => new HotPartition(one.Keyspace, one.Table, one.Key, one.Value, Math.Round(one.Share, 3), one.SeenAt))],
        [.. outliers.HugePartitions.Select(static one => new HugePartition(one.Keyspace, one.Table, one.Key, one.Value, one.SeenAt))],
        [.. outliers.DeletedRows.Select(static one => new DeletedRowsRead(one.Keyspace, one.Table, one.Key, one.Value, one.SeenAt))]);
}
