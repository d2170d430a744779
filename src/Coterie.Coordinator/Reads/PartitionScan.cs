using Coterie.Cluster.Ring;
using Coterie.Coordinator.Reads.Rounds;
using Coterie.Model.Reads;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Reads;

/// <summary>Short-read protection: continues a partition read from where replicas stopped, until the limit or the end.</summary>
internal sealed class PartitionScan(RangeReader reader, CoordinatorCounters counters, ILogger logger, ReadCommand command, ReadContext context)
{
    public async Task<ReadOutcome> ContinueAsync(ReplicaSet replicas, RangeResult result)
    {
        var progress = new ScanProgress(command, counters, logger, context.WithDeletions);
        while (true)
        {
            var stop = result.StoppedAfter;
            progress.Add(result, hasMore: stop is not null);
            if (stop is null || progress.IsFull || (command.EndsAfterOnePage && progress.HasRows))
            {
                var partitions = progress.Finish();
                return new ReadOutcome(result.Outcome, partitions, stop is null && !progress.WasCut, context.Report?.Build(result.Outcome.Required));
            }

            if (progress.MustGiveUp)
            {
                return Failed(result.Outcome with { Result = RequestResult.Failure, Failed = 1 });
            }

            result = await reader.ReadAsync(command.With(stop, progress.NextLimit), replicas, context);
            if (!result.Outcome.IsSuccess)
            {
                return Failed(result.Outcome);
            }
        }
    }

    private ReadOutcome Failed(RequestOutcome outcome) => new(outcome, [], Exhausted: false, context.Report?.Build(outcome.Required));
}
