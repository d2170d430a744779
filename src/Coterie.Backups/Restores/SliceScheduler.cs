namespace Coterie.Backups.Restores;

/// <summary>Hands out a restore's slices in token order. If a worker fails, hangs or is sick, another continues its slice.</summary>
internal sealed class SliceScheduler(IRestoreTeam team, TimeProvider time, Action<string> note) : IAsyncDisposable
{
    /// <summary>How long a worker may report no activity before it loses its slice.</summary>
    public static readonly TimeSpan StallMax = TimeSpan.FromMinutes(1);

    private const int FailuresMax = 3;
    private const string Sick = "it is sick";

    /// <summary>
    /// How long a worker may be sick before it loses its slice. The restore's own load can make a node look sick for a few seconds.
    /// </summary>
    private static readonly TimeSpan SickMax = TimeSpan.FromSeconds(10);

    /// <summary>How long a worker gets no slice after a failure.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(5);

    /// <summary>The pause after all workers have failed, as they do while the store is down.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(20);

    private readonly Dictionary<NodeId, (int Count, long? At)> _failures = [];
    private readonly HashSet<NodeId> _engaged = [];
    private long _number;
    private string _lastFailure = "";

    /// <summary>The nodes that get slices now. A sick contact node works only if no other can.</summary>
    public List<NodeId> Workers
    {
        get
        {
            var rested = team.Members.Where(IsRested).ToList();
            return rested.FindAll(team.IsHealthy) is { Count: > 0 } healthy ? healthy : rested;
        }
    }

    /// <summary>Completes when all slices are written.</summary>
    /// <param name="advanced">Called after each answer of a worker.</param>
    /// <exception cref="BackupException">No worker can write a slice.</exception>
    public async Task RunAsync(TableSlices slices, Func<Task> advanced, CancellationToken cancellationToken)
    {
        var running = new List<Assignment>();
        while (slices.Current is not null)
        {
            var waiting = slices.All.Where(slice => !slice.IsDone && !running.Exists(one => one.State == slice));
            foreach (var (worker, state) in Workers.Except(running.Select(static one => one.Worker)).Zip(waiting).ToList())
            {
                var slice = new Slice(++_number, slices.Table.Value, slices.Target.Value, state.Reached, state.End);
                _engaged.Add(worker);
                running.Add(new Assignment(worker, state, slice, state.Rows)
                {
                    Answer = team.OrderAsync(worker, slice, cancellationToken),
                    ActiveAt = time.GetTimestamp(),
                    HealthyAt = time.GetTimestamp(),
                });
            }

            if (running.Count == 0)
            {
                await RecallWorkersAsync(cancellationToken);
                continue;
            }

            var answer = await Task.WhenAny(running.Select(static one => one.Answer));
            cancellationToken.ThrowIfCancellationRequested();
            var answered = running.First(one => one.Answer == answer);
            running.Remove(answered);
            var progress = await answer;
            slices.LacksRows |= progress.LacksRows;
            if (Record(answered, progress) is { } failure)
            {
                await DismissAsync(answered.Worker, failure);
            }
            else if (!answered.State.IsDone)
            {
                answered.Answer = team.OrderAsync(answered.Worker, answered.Slice, cancellationToken);
                running.Add(answered);
            }

            await advanced();
        }
    }

    /// <summary>Tells the workers to stop and to delete their files. One that misses this does so when it gets no more orders.</summary>
    public async ValueTask DisposeAsync() => await Task.WhenAll(_engaged.Select(EndAsync));

    private Task EndAsync(NodeId worker) => team.OrderAsync(worker, slice: null, CancellationToken.None);

    private bool IsRested(NodeId worker) =>
        !_failures.TryGetValue(worker, out var failed)
        || (failed.Count < FailuresMax && (failed.At is not { } at || time.GetElapsedTime(at) > Rest));

    /// <summary>
    /// Makes the workers that have failed available again after a short pause, without waiting for <see cref="Rest"/>. Throws if all have
    /// failed too often.
    /// </summary>
    private async Task RecallWorkersAsync(CancellationToken cancellationToken)
    {
        foreach (var (worker, failed) in _failures.ToList())
        {
            _failures[worker] = (failed.Count, null);
        }

        if (Workers.Count == 0)
        {
            throw new BackupException($"no node can continue the restore. {_lastFailure}. Run the same command to resume");
        }

        note($"all nodes have failed, and try again after a pause. {_lastFailure}");
        await Task.Delay(RetryPause, time, cancellationToken);
    }

    /// <summary>Records a worker's answer, and decides whether the worker keeps its slice.</summary>
    /// <returns>Why the worker loses its slice, or null if it does not.</returns>
    private string? Record(Assignment assignment, SliceProgress progress)
    {
        foreach (var text in progress.Notes)
        {
            note(text);
        }

        if (progress.IsFatal)
        {
            throw new TableRestoreException(progress.Failure!);
        }

        if (progress.Reached > assignment.State.Reached)
        {
            (assignment.State.Reached, assignment.State.Rows) = (progress.Reached, assignment.EarlierRows + progress.Rows);
        }

        if (progress.Activity != assignment.Activity)
        {
            (assignment.Activity, assignment.ActiveAt) = (progress.Activity, time.GetTimestamp());
        }

        var workers = Workers;
        assignment.HealthyAt = workers.Contains(assignment.Worker) ? time.GetTimestamp() : assignment.HealthyAt;
        if (progress.Failure is not null || assignment.State.IsDone || workers.TrueForAll(worker => worker == assignment.Worker))
        {
            return progress.Failure;
        }

        return time.GetElapsedTime(assignment.HealthyAt) > SickMax ? Sick
            : time.GetElapsedTime(assignment.ActiveAt) > StallMax ? "it makes no progress"
            : null;
    }

    private async Task DismissAsync(NodeId worker, string failure)
    {
        // Being sick does not count as a failure, so that the worker gets slices again as soon as it is healthy.
        if (failure != Sick)
        {
            _failures[worker] = (_failures.GetValueOrDefault(worker).Count + 1, time.GetTimestamp());
        }

        _lastFailure = $"{team.LabelOf(worker)}: {failure.TrimEnd('.')}";
        if (Workers.Count > 0)
        {
            note($"other nodes take the share of {_lastFailure}");
        }

        _engaged.Remove(worker);
        await EndAsync(worker);
    }

    /// <param name="EarlierRows">The rows that other workers have written for this slice.</param>
    private sealed record Assignment(NodeId Worker, TableSlices.State State, Slice Slice, long EarlierRows)
    {
        public required Task<SliceProgress> Answer { get; set; }

        public required long ActiveAt { get; set; }

        public required long HealthyAt { get; set; }

        public long Activity { get; set; }
    }
}
