using Coterie.Cluster.Ring;
using Coterie.Coordinator.Reads.Rounds;
using Coterie.Model.Reads;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Reads;

/// <summary>Scans a token range in ring order until the limit is reached, reading several ranges in parallel once they prove sparse. Adjacent ranges with the
/// same replicas are read together: with three nodes and three replicas, the whole ring is one read.</summary>
/// <remarks>After a range move, ranges with the same replicas can have different horizons. A joined read uses the lowest horizon, so a replica that has swept
/// one of the ranges with a later horizon always refuses the read repair. The ranges are then read separately.</remarks>
internal sealed class RingScan(RangeReader reader, CoordinatorCounters counters, ILogger logger, ReadCommand command, ReadContext context)
{
    private readonly ScanProgress _progress = new(command, counters, logger);
    private readonly List<TokenRange> _ranges = [];
    private int _rangesRead;

    public async Task<ReadOutcome> RunAsync(IReadOnlyList<TokenRange> ring)
    {
        Split(ring);
        if (_ranges.Count == 0)
        {
            // Either the ring is still empty, or the read resumes after the end of the requested range.
            return ring.Count == 0 ? Failed(new RequestOutcome(RequestResult.Unavailable, context.Requirement.Count, 0, 0, false)) : Done(Empty());
        }

        var resume = command.ResumeAfter;
        var next = 0;
        while (true)
        {
            var batch = Begin(next, resume);
            var step = await TakeAsync(batch, next, resume);
            if (step.WasRefused && TrySplitJoined(ring, step.Next, step.Resume))
            {
                (next, resume) = (step.Next, step.Resume);
                continue;
            }

            if (!step.Outcome.IsSuccess)
            {
                return Failed(step.Outcome);
            }

            next = step.Next;
            resume = step.Resume;
            if (_progress.IsFull || next == _ranges.Count)
            {
                return Done(step.Outcome, exhausted: next == _ranges.Count && resume is null);
            }

            if (resume is not null && (command.Filters.Count > 0 || (command.EndsAfterOnePage && _progress.Live > 0)))
            {
                return Done(step.Outcome, exhausted: false) with { StoppedAfter = resume };
            }

            if (_progress.MustGiveUp)
            {
                return Failed(step.Outcome with { Result = RequestResult.Failure, Failed = 1 });
            }
        }
    }

    private RequestOutcome Empty() => new(RequestResult.Success, context.Requirement.Count, context.Requirement.Count, 0, DataPresent: true);

    /// <summary>Clips the ring to the command's tokens and resume point, and joins adjacent ranges with the same replicas.</summary>
    private void Split(IReadOnlyList<TokenRange> ring)
    {
        foreach (var range in Within(ring, command.Token, command.EndToken, command.ResumeAfter))
        {
            if (_ranges.Count > 0 && _ranges[^1].End == range.Start && HaveSameNodes(_ranges[^1].Replicas, range.Replicas))
            {
                _ranges[^1] = _ranges[^1] with { End = range.End };
            }
            else
            {
                _ranges.Add(range);
            }
        }
    }

    /// <summary>Splits a joined range back into the ring's ranges. Returns false if it is a single range.</summary>
    private bool TrySplitJoined(IReadOnlyList<TokenRange> ring, int index, ResumePoint? resume)
    {
        var joined = _ranges[index];
        var parts = Within(ring, joined.Start, joined.End, resume).ToList();
        if (parts.Count == 0 || (parts.Count == 1 && parts[0].Start == joined.Start))
        {
            return false;
        }

        _ranges.RemoveAt(index);
        _ranges.InsertRange(index, parts);
        return true;
    }

    private static IEnumerable<TokenRange> Within(IReadOnlyList<TokenRange> ring, Token after, Token last, ResumePoint? resume)
    {
        foreach (var range in ring)
        {
            var start = range.Start.CompareTo(after) > 0 ? range.Start : after;
            var end = range.End.CompareTo(last) < 0 ? range.End : last;
            var isBehind = resume is { } point && end.CompareTo(point.Token) < 0;
            if (start.CompareTo(end) < 0 && !isBehind)
            {
                yield return new TokenRange(start, end, range.Replicas);
            }
        }
    }

    private static bool HaveSameNodes(ReplicaSet left, ReplicaSet right)
    {
        if (left.Count != right.Count)
        {
            return false;
        }

        foreach (var node in left.Nodes)
        {
            if (!right.Contains(node))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Estimates how many ranges will supply the remaining rows, from the yield of the ranges read so far.</summary>
    private int Parallel()
    {
        if (_rangesRead == 0)
        {
            return 1;
        }

        var wanted = (double)command.Limit - _progress.Live;
        var perRange = Math.Max((double)_progress.Live / _rangesRead, 0.1);
        return (int)Math.Clamp(Math.Ceiling(wanted / perRange), 1, Limits.ReadRangesInParallelMax);
    }

    private List<Task<RangeResult>> Begin(int next, ResumePoint? resume)
    {
        var batch = new List<Task<RangeResult>>();
        var count = Math.Min(Parallel(), _ranges.Count - next);
        for (var i = next; i < next + count; i++)
        {
            var range = _ranges[i];
            var part = command.With(range.Start, range.End, i == next ? resume : null, _progress.NextLimit);
            batch.Add(reader.ReadAsync(part, range.Replicas, context));
        }

        return batch;
    }

    /// <summary>
    /// Consumes the results in order. Those after a range that stopped short are discarded and read again later. All tasks are still
    /// awaited, so that none is left running.
    /// </summary>
    private async Task<Step> TakeAsync(List<Task<RangeResult>> batch, int next, ResumePoint? resume)
    {
        var step = new Step(Empty(), next, resume);
        var takes = true;
        foreach (var task in batch)
        {
            var result = await task;
            if (!takes)
            {
                continue;
            }

            if (!result.Outcome.IsSuccess)
            {
                step = step with { Outcome = result.Outcome, WasRefused = result.WasRefused };
                takes = false;
                continue;
            }

            _progress.Add(result, hasMore: result.StoppedAfter is not null);
            _rangesRead++;
            step = result.StoppedAfter is null
                ? new Step(result.Outcome, step.Next + 1, null)
                : new Step(result.Outcome, step.Next, result.StoppedAfter);
            takes = result.StoppedAfter is null && !_progress.IsFull;
        }

        return step;
    }

    private ReadOutcome Done(RequestOutcome outcome, bool exhausted = true)
    {
        var partitions = _progress.Finish();
        return new ReadOutcome(outcome, partitions, exhausted && !_progress.WasCut, context.Report?.Build(outcome.Required));
    }

    private ReadOutcome Failed(RequestOutcome outcome) => new(outcome, [], Exhausted: false, context.Report?.Build(outcome.Required));

    private readonly record struct Step(RequestOutcome Outcome, int Next, ResumePoint? Resume, bool WasRefused = false);
}
