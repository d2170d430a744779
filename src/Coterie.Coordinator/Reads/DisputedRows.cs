using Coterie.Cluster.Ring;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.Reads;

/// <summary>
/// Reads rows again without the filter when replicas disagree on a filtered read (<see cref="ReadCommand.Filters"/>). A stale replica may
/// match a row by its old value while a current one omits it, so merging the filtered results would return the old value.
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

    private async Task<RangeResult> ReadAsync(PartitionRows chosen)
    {
        var slices = chosen.Rows.Select(static row => new RowSlice(row.EntryKey, (byte[])[.. row.EntryKey.Span, 0])).ToList();
        var partitions = new List<PartitionRows>();
        ResumePoint? after = null;
        while (true)
        {
            var part = new ReadCommand
            {
                Table = command.Table,
                NowSeconds = command.NowSeconds,
                PartitionKey = chosen.PartitionKey,
                Token = chosen.Token,
                ResumeAfter = after,
                Slices = slices,
                WithStatic = command.WithStatic,
                Limit = Limits.PageRowsMax,
                Columns = command.Columns,
            };
            var result = await reader.ReadAsync(part, replicas, context);
            partitions.AddRange(result.Partitions);
            if (!result.Outcome.IsSuccess || result.StoppedAfter is null)
            {
                return result with { Partitions = partitions };
            }

            after = result.StoppedAfter;
        }
    }
}
