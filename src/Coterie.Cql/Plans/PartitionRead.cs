using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>Builds read commands for single partitions.</summary>
internal static class PartitionRead
{
    public static ReadCommand Of(
        TableSchema table, ReadOnlyMemory<byte> partitionKey, IReadOnlyList<RowSlice> slices, long nowSeconds, bool reversed, bool withStatic,
        int limit, int partitionLimit, IReadOnlyList<ColumnId>? columns = null) => new()
        {
            Table = table.StorageId,
            NowSeconds = nowSeconds,
            PartitionKey = partitionKey,
            Token = Partitioner.TokenOf(partitionKey.Span),
            Slices = slices,
            Reversed = reversed,
            WithStatic = withStatic,
            Limit = limit,
            PartitionLimit = partitionLimit,
            Columns = columns,
            DroppedFrom = table.Dropped.IsEmpty ? null : table,

            // A per-partition limit would end the read before the rows that turn out to be deleted on other replicas are replaced.
            IsLiveOnly = table.IsAddWins && !table.Clustering.IsEmpty && partitionLimit == int.MaxValue && HasRange(slices),
        };

    private static bool HasRange(IReadOnlyList<RowSlice> slices) =>
        slices.Any(static slice => !RowSlice.IsSingleRow(slice.Start.Span, slice.End.Span));
}
