using Coterie.Model.Reads;
using Coterie.Model.Rows;

namespace Coterie.Coordinator.Reads.Rows;

/// <summary>Counts the live rows, which are those that a client would see.</summary>
internal static class LiveRows
{
    /// <summary>Counts the live rows. A partition in which only the static row is live counts as one.</summary>
    public static int Of(IReadOnlyList<PartitionRows> partitions, ReadCommand command)
    {
        var live = 0;
        for (var i = 0; i < partitions.Count; i++)
        {
            var rows = OfRows(partitions[i], command);
            live += rows > 0 ? rows : IsStaticLive(partitions[i], command) ? 1 : 0;
        }

        return live;
    }

    public static int OfRows(PartitionRows partition, ReadCommand command)
    {
        var live = 0;
        for (var i = 0; i < partition.Rows.Count; i++)
        {
            live += IsLive(partition.Rows[i].Row.Span, command) ? 1 : 0;
        }

        return live;
    }

    public static bool IsStaticLive(PartitionRows partition, ReadCommand command) => !partition.Static.IsEmpty && IsLive(partition.Static.Span, command);

    public static bool IsLive(ReadOnlySpan<byte> row, ReadCommand command) => RowMerge.IsLive(row, command.NowSeconds, command.DroppedFrom);
}
