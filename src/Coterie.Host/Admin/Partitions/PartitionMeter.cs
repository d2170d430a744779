using System.Diagnostics.Metrics;
using Coterie.Node;

namespace Coterie.Host.Admin.Partitions;

/// <summary>Adds the metrics for outlier partitions to <see cref="NodeMeter"/>.</summary>
internal static class PartitionMeter
{
    public static void Add(Meter meter, CoterieNode node)
    {
        meter.CreateObservableCounter(
            "coterie.partitions_hot_seen", () => node.Outliers?.HotSeen.Value ?? 0, null,
            "Times that a partition took a tenth or more of this node's requests, and over Partitions:HotPerSecond, for ten seconds");
        meter.CreateObservableGauge("coterie.partitions_huge", () => node.Outliers?.HugePartitions.Count ?? 0, null, "Partitions over Partitions:HugeBytes, up to 20");
        meter.CreateObservableGauge(
            "coterie.partitions_largest_bytes", () => node.Outliers?.HugePartitions is [var largest, ..] ? largest.Value : 0, null,
            "The size of the largest huge partition; 0 if there is none");
        meter.CreateObservableCounter("coterie.replica_reads_of_deleted", () => node.Outliers?.ReadsOfDeleted.Value ?? 0, null, "Reads that skipped at least Partitions:DeletedRows deleted rows");
    }
}
