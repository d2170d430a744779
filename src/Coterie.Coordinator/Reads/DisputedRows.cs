using Coterie.Cluster.Ring;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.Reads;

/// <summary>
/// Reads rows again without the filter when replicas disagree on a filtered read (<see cref="ReadCommand.Filters"/>). A stale replica may
/// match a row by its old value while a current one omits it, so merging the filtered results would return the old value. Likewise,
/// a replica that omits a row from a read of live rows (<see cref="ReadCommand.IsLiveOnly"/>) may have its deletion.
/// </summary>
internal sealed class DisputedRows(RangeReader reader, ReadCommand command, ReplicaSet replicas, ReadContext context)
{
    private const int PartitionsAtOnce = 16;

    /// <param name="chosen">The rows that any replica returned. Only their keys are used.</param>
    public async Task<RangeResult> ReadAsync(RequestOutcome outcome, IReadOnlyList<PartitionRows> chosen, ResumePoint? stoppedAfter)
    {
        var partitions = new List<PartitionRows>();
        for (var from = 0; from < chosen.Count; from += PartitionsAtOnce)
        {
            foreach (var result in await Task.WhenAll(chosen.Skip(from).Take(PartitionsAtOnce).Select(ReadAsync)))
            {
                if (!result.Outcome.IsSuccess)
                {
                    return result;
                }

                partitions.AddRange(result.Partitions);
            }
        }

        return new RangeResult(outcome, partitions, stoppedAfter, Reconciled: true);
    }

    /// <summary>Builds the reads, in order, that ask for the chosen rows by key, whatever their values, and with their deletions.</summary>
    public static IEnumerable<ReadCommand> ByKey(ReadCommand command, PartitionRows chosen) => chosen.Rows
        .Select(static row => RowSlice.Of(row.EntryKey))
        .Chunk(Limits.ReadSlicesMax)
        .DefaultIfEmpty([])
        .Select(slices => new ReadCommand
        {
            Table = command.Table,
            NowSeconds = command.NowSeconds,
            PartitionKey = chosen.PartitionKey,
            Token = chosen.Token,
            Slices = command.Reversed ? [.. Enumerable.Reverse(slices)] : slices,
            Reversed = command.Reversed,
            WithStatic = command.WithStatic,
            Limit = Limits.PageRowsMax,
            Columns = command.Columns,
        });

    private async Task<RangeResult> ReadAsync(PartitionRows chosen)
    {
        var partitions = new List<PartitionRows>();
        RangeResult result = default;
        foreach (var byKey in ByKey(command, chosen))
        {
            ResumePoint? after = null;
            do
            {
                result = await reader.ReadAsync(byKey.With(after, byKey.Limit), replicas, context);
                if (!result.Outcome.IsSuccess)
                {
                    return result;
                }

                partitions.AddRange(result.Partitions);
                after = result.StoppedAfter;
            }
            while (after is not null);
        }

        return result with { Partitions = partitions };
    }
}
