using Coterie.Model.Threading;
using Coterie.Repair.Exchanges;
using Coterie.Repair.Schedule;

namespace Coterie.Repair;

/// <summary>The repairs that an operator or a handover has asked for. They run beside the background comparisons.</summary>
internal sealed class RepairRuns(RepairParts parts, PairComparer comparer, CancellationToken stopping)
{
    private const int AttemptsMax = 30;

    /// <summary>The comparisons of a handover that run at once. Most find equal trees, and only wait for round trips.</summary>
    private const int HandoverLanes = 8;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly TrackedLock _lock = new();
    private readonly List<Task> _runs = [];

    /// <summary>The keys of the targets that runs are comparing. A background exchange of one would make the run's fail.</summary>
    private readonly List<string> _inRuns = [];

    private bool _isClosed;

    /// <summary>Starts, at once and unthrottled, the run's comparisons that this node drives. The run records their progress.</summary>
    /// <returns>False if the node is stopping and nothing was started.</returns>
    public bool Begin(RepairRun run)
    {
        using (_lock.Enter())
        {
            if (_isClosed)
            {
                return false;
            }

            _runs.RemoveAll(static task => task.IsCompleted);
            _runs.Add(RunAsync(run));
            return true;
        }
    }

    public bool Includes(RepairTarget target)
    {
        using (_lock.Enter())
        {
            return _inRuns.Contains(target.Key);
        }
    }

    /// <summary>Refuses further runs. Completes when those that have begun have ended.</summary>
    public Task CloseAsync()
    {
        using (_lock.Enter())
        {
            _isClosed = true;
            return Task.WhenAll([.. _runs]);
        }
    }

    private bool IsStored(StorageId id) => parts.Cluster.Metadata.Current.StoredTables.Any(table => table.StorageId == id);

    private async Task RunAsync(RepairRun run)
    {
        try
        {
            await Task.Yield();
            var targets = comparer.Targets();
            comparer.ForgetAllBut(targets);
            targets = targets.FindAll(target => !target.IsAlone && !target.IsRelay && run.Covers(target.Table));
            var groups = (parts.Groups?.Driven() ?? []).ConvertAll(one => one with { Tables = one.Tables.FindAll(run.Covers) });
            if (run.IsHandover)
            {
                (targets, groups) = (RepairTarget.AllOf(parts.Cluster.Self, parts.Cluster.Metadata.Current, parts.Cluster.Maps), []);
            }

            run.PartsTotal = targets.Count + groups.Sum(static one => one.Tables.Count * (one.Group.Nodes.Length - 1));
            var lanes = targets.Index().GroupBy(one => run.IsHandover ? one.Index % HandoverLanes : 0, static one => one.Item);
            await Tasks.AllAsync([.. lanes.Select(lane => CompareInTurnAsync(run, lane))]);
            foreach (var (group, tables) in groups.Where(static one => one.Tables.Count > 0))
            {
                await parts.Groups!.RepairAsync(run, group, tables, stopping);
            }
        }
        catch (OperationCanceledException)
        {
            // Without a failure, a comparison that was cut short would be reported as complete.
            foreach (var part in run.Parts().Where(static part => !part.IsDone))
            {
                part.Failure = "the node is stopping";
            }
        }
        catch (Exception exception)
        {
            parts.Logger.Stopped(exception);
            parts.Broken(exception);
        }
        finally
        {
            run.IsDone = true;
        }
    }

    private async Task CompareInTurnAsync(RepairRun run, IEnumerable<RepairTarget> targets)
    {
        foreach (var target in targets)
        {
            await CompareAsync(run, target);
        }
    }

    private async Task CompareAsync(RepairRun run, RepairTarget target)
    {
        var part = new RepairPart(target.Table.Keyspace, target.Table.Name, target.Peer, new ExchangeFigures())
        {
            TableRanges = target.TableRanges,
        };
        var started = parts.Cluster.Time.GetTimestamp();
        run.Add(part);
        using (_lock.Enter())
        {
            _inRuns.Add(target.Key);
        }

        for (var attempt = 1; ; attempt++)
        {
            await comparer.CompareAsync(target, part, run, rowsPerSecond: null, awaitsHints: false);
            if (part.Failure is not null && !IsStored(target.Table.StorageId))
            {
                // The table was discarded since the run began, so there is nothing left to repair.
                part.Failure = null;
            }

            if (part.Failure is null || attempt == AttemptsMax || !parts.Cluster.Liveness.IsAlive(target.Peer)
                || (run.IsHandover && !comparer.IsCurrent(target)))
            {
                break;
            }

            await Task.Delay(RetryPause, parts.Cluster.Time, stopping);
        }

        using (_lock.Enter())
        {
            _inRuns.Remove(target.Key);
        }

        part.Elapsed = parts.Cluster.Time.GetElapsedTime(started);
        part.IsDone = true;
    }
}
