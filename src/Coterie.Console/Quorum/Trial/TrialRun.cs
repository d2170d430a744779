using System.Globalization;
using Coterie.Model.Threading;
using Coterie.Quorum;
using Coterie.Quorum.Reports;
using Coterie.Quorum.Staleness;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>
/// One quorum trial. It creates a keyspace, measures delays with requests that wait for every replica, and then writes and reads with the
/// chosen setting. It ends when it is complete, times out, keeps failing or is stopped, and always drops its keyspace.
/// </summary>
internal sealed class TrialRun : IDisposable
{
    private const string TooSlow = "it took too long";

    private static readonly double[] Percentiles = [.5, .9, .95, .99];

    private readonly TrialPlan _plan;
    private readonly ClusterQueries _queries;
    private readonly TrialCut? _cut;
    private readonly Predictions _predictions;
    private readonly TimeProvider _time;
    private readonly TrialRoster _roster;
    private readonly TrackedLock _gate = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<string> _problems = [];
    private TrialPhase _phase = TrialPhase.Preparing;
    private TrialTally _tally = new();
    private Prediction? _prediction;
    private int _total;
    private int _next;
    private bool _tried;
    private bool _stopped;

    /// <param name="cut">Null unless the plan cuts a node off.</param>
    public TrialRun(TrialPlan plan, ClusterQueries queries, TrialCut? cut, Predictions predictions, TimeProvider time)
    {
        (_plan, _queries, _cut, _predictions, _time) = (plan, queries, cut, predictions, time);
        _roster = new TrialRoster(plan.Writers, plan.Readers);
    }

    /// <summary>The role that started the trial; null if authentication is off.</summary>
    public required string? Role { get; init; }

    /// <summary>The measured delays; null before the measurement, or if it failed or was stopped.</summary>
    public MeasuredDelays? Measured { get; private set; }

    public bool IsActive
    {
        get
        {
            using (_gate.Enter())
            {
                return _phase != TrialPhase.Done;
            }
        }
    }

    public void Stop() => _stopping.Cancel();

    /// <summary>Call only after the run has finished.</summary>
    public void Dispose() => _stopping.Dispose();

    /// <summary>The first step, before <see cref="WorkAsync"/>. It cannot be cancelled, so that the keyspace is not left behind.</summary>
    public Task<QueryProblem?> CreateKeyspaceAsync() => DefineAsync(_plan.KeyspaceDefinition, CancellationToken.None);

    public async Task WorkAsync()
    {
        // The caller may be a page. Yield to the thread pool, so that the trial never waits for the page's Blazor dispatcher.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var lanes = Enumerable.Range(0, TrialLimits.Lanes).Select(_ => new TrialLane(_queries, _time, _roster.Lose)).ToList();
        try
        {
            await RemoveLeftoversAsync();
            if (_problems.Count == 0 && await DefineAsync(_plan.TableDefinition, _stopping.Token) is null)
            {
                await AskAllAsync(lanes, TrialLimits.WarmUp);
                await (_cut is null ? MeasureAndTryAsync(lanes) : TryWithCutAsync(lanes, _cut));
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The sentence says that it was stopped.
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            Note($"The trial ended with an error: {e.Message}.");
        }
        finally
        {
            // A stop that arrives later has stopped nothing.
            _stopped = _stopping.IsCancellationRequested;
            Enter(TrialPhase.Removing, 0);
            foreach (var lane in lanes)
            {
                await lane.DisposeAsync();
            }

            await RemoveAsync();
            Enter(TrialPhase.Done, 0);
        }
    }

    public TrialView Look()
    {
        using (_gate.Enter())
        {
            var result = _tried ? Result() : null;
            var (done, total) = _phase == TrialPhase.Trying || (_phase == TrialPhase.Done && _tried)
                ? (_tally.Done, _plan.Trials)
                : _phase == TrialPhase.Measuring ? (Math.Min(_tally.Done, _total), _total) : (0, 0);
            var problem = string.Join(' ', _problems.Concat([_roster.Problem, _cut?.Problem]).OfType<string>());
            var snapshot = new TrialSnapshot(
                _phase,
                TrialSentence.Of(_phase, _plan, result, Measured is not null, _stopped),
                problem.Length == 0 ? null : problem,
                done,
                total,
                Measured?.Report,
                result);
            return new TrialView(snapshot, result is { Trials: > 0, CutOff: null } ? Curves() : null, _plan.Question);
        }
    }

    private async Task<QueryProblem?> DefineAsync(string statement, CancellationToken cancellationToken)
    {
        var problem = (await _queries.AskAsync(new QueryRequest(statement), cancellationToken)).Problem;
        if (problem is not null)
        {
            Note($"The keyspace cannot be created: {problem.Message}");
        }

        return problem;
    }

    private Task AskAllAsync(List<TrialLane> lanes, int count) =>
        RunAsync(TrialPhase.Measuring, lanes, count, TrialLimits.MeasuringMax, id => Step(id, TrialSide.All, TrialSide.All, 0));

    private async Task MeasureAndTryAsync(List<TrialLane> lanes)
    {
        // The warm-up may have lost every node, and then it alone knows why.
        var earlier = _tally.LastProblem;
        await AskAllAsync(lanes, TrialLimits.Measurements);
        var now = _time.GetUtcNow();
        if (_tally.Delays(now.ToString("HH:mm:ss 'UTC'", CultureInfo.InvariantCulture)) is { } model)
        {
            var report = new TrialDelays(now, _tally.Samples, Report(_tally.WriteTrips()), Report(_tally.ReadTrips()));
            Measured = new MeasuredDelays(model, report);
        }
        else
        {
            Note($"The delays cannot be measured because not every replica answers ({_tally.LastProblem ?? earlier ?? TooSlow}).");
        }

        if (_plan.Trials > 0)
        {
            var asked = _plan.Question with { Dead = NodeSet.Empty, RemoteMilliseconds = 0 };
            _prediction = Measured is { } measured ? _predictions.Of(asked with { Delays = measured.Model }) : null;
            await TryAsync(lanes, _prediction?.Report.Curve[^1].Milliseconds ?? 10);
        }
    }

    /// <summary>Tries the setting during a cut. There is no prediction, since the model has no cuts.</summary>
    private async Task TryWithCutAsync(List<TrialLane> lanes, TrialCut cut)
    {
        if (_tally.Whole > 0 && _tally.FailuresInARow == 0)
        {
            await cut.DuringAsync(() => TryAsync(lanes, 0));
        }
        else
        {
            Note($"No node was cut off, because not every replica answers ({_tally.LastProblem ?? TooSlow}).");
        }
    }

    /// <param name="end">The longest wait between a write and its read, in milliseconds.</param>
    private Task TryAsync(List<TrialLane> lanes, double end) => RunAsync(
        TrialPhase.Trying, lanes, _plan.Trials, TrialLimits.TryingMax, id => Step(id, _plan.Write, _plan.Read, TrialPlan.WaitOf(id, end)));

    private TrialStep? Step(int id, TrialSide write, TrialSide read, double wait) => _roster.Pick(id) is { } nodes
        ? new TrialStep(nodes.Writer, nodes.Reader, _plan.InsertOf(id), _plan.SelectOf(id), write, read, TimeSpan.FromMilliseconds(wait))
        : null;

    /// <exception cref="OperationCanceledException">The trial was stopped.</exception>
    private async Task RunAsync(TrialPhase phase, List<TrialLane> lanes, int count, TimeSpan most, Func<int, TrialStep?> step)
    {
        _stopping.Token.ThrowIfCancellationRequested();
        var first = Begin(phase, count);
        using var late = new CancellationTokenSource(most, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, _stopping.Token);
        var began = _time.GetTimestamp();
        await Task.WhenAll(lanes.Select(lane => RunAsync(lane, first, count, began, step, either.Token)));
        _stopping.Token.ThrowIfCancellationRequested();
        if (phase == TrialPhase.Trying && _tally.Done < count)
        {
            Note(late.IsCancellationRequested ? $"The trial was stopped after {most.TotalSeconds:0} s."
                : $"The trial was stopped because its requests keep failing. {_tally.LastProblem}".TrimEnd());
        }
    }

    private async Task RunAsync(TrialLane lane, int first, int count, long began, Func<int, TrialStep?> step, CancellationToken cancellationToken)
    {
        try
        {
            while (Interlocked.Increment(ref _next) - 1 is var id && id < first + count && !cancellationToken.IsCancellationRequested)
            {
                var due = TimeSpan.FromSeconds((double)(id - first) / TrialLimits.TrialsPerSecond) - _time.GetElapsedTime(began);
                if (due > TimeSpan.Zero)
                {
                    await Task.Delay(due, _time, cancellationToken);
                }

                if (step(id) is not { } next)
                {
                    Note("No reachable node is left.");
                    return;
                }

                if (!Add(await lane.TryAsync(next, cancellationToken)))
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Stopped, or out of time.
        }
    }

    /// <summary>Begins a phase and returns its first row id. Ids never repeat, so no read finds another phase's row.</summary>
    private int Begin(TrialPhase phase, int count)
    {
        using (_gate.Enter())
        {
            (_phase, _total, _tally, _tried) = (phase, count, new TrialTally(), phase == TrialPhase.Trying);
            return _next = Math.Max(_next, 0) + TrialLimits.Lanes;
        }
    }

    /// <returns>False if the trial must end because too many consecutive steps have failed.</returns>
    private bool Add(TrialOutcome outcome)
    {
        using (_gate.Enter())
        {
            _tally.Add(outcome);
            return _tally.FailuresInARow < TrialLimits.FailuresInARowMax;
        }
    }

    private void Enter(TrialPhase phase, int total)
    {
        using (_gate.Enter())
        {
            (_phase, _total) = (phase, total);
        }
    }

    private void Note(string problem)
    {
        using (_gate.Enter())
        {
            if (!_problems.Contains(problem))
            {
                _problems.Add(problem);
            }
        }
    }

    /// <summary>Drops the keyspace. Neither a stop nor a shutdown cancels this; only the query timeout applies.</summary>
    private async Task RemoveAsync()
    {
        if ((await _queries.AskAsync(new QueryRequest(_plan.Removal), CancellationToken.None)).Problem is { } problem)
        {
            Note($"The keyspace {_plan.Keyspace} could not be dropped ({problem.Message.TrimEnd('.')}). "
                + $"A trial that starts {TrialLimits.LeftoverAge.TotalMinutes:0} minutes later drops it, or you can run: {_plan.Removal}");
        }
    }

    private async Task RemoveLeftoversAsync()
    {
        var now = _time.GetUtcNow();
        var found = await _queries.AskAsync(new QueryRequest("SELECT keyspace_name FROM system_schema.keyspaces", "ONE", QueryLimits.PageSizeMax), _stopping.Token);
        foreach (var keyspace in (found.Answer?.Rows ?? []).Select(static row => row[0].Trim('\'')).Where(name => TrialPlan.IsLeftover(name, now)))
        {
            await _queries.AskAsync(new QueryRequest(TrialPlan.RemovalOf(keyspace)), _stopping.Token);
        }
    }

    private TrialResult Result()
    {
        var (writes, reads) = (_tally.Writes(), _tally.Reads());
        var words = _plan.Question.ToWords();
        return new TrialResult(
            words.Replicas,
            words.Write,
            words.Read,
            _tally.Whole,
            _tally.FailedWrites,
            _tally.FailedReads,
            _roster.ReadsElsewhere,
            _tally.SeenShare,
            _tally.Seen(),
            new TrialLatency(Report(writes.AtCoordinator), Report(writes.AtConsole)),
            new TrialLatency(Report(reads.AtCoordinator), Report(reads.AtConsole)),
            _prediction?.Report,
            _tally.StaleReads,
            _plan.CutOff);
    }

    private TrialCurves Curves()
    {
        var (writes, reads) = (_tally.Writes().AtCoordinator, _tally.Reads().AtCoordinator);
        var end = Math.Max(ChartScale.NiceEnd(Math.Max(writes.At(.99), reads.At(.99))), _prediction?.Latency.End ?? 0);
        return new TrialCurves(LatencyCurves.Curve(writes.ShareUpTo, end), LatencyCurves.Curve(reads.ShareUpTo, end), end, _prediction?.Latency);
    }

    private static PercentileReport[] Report(SortedSamples samples) =>
        samples.Count == 0 ? [] : [.. Percentiles.Select(share => new PercentileReport(share, samples.At(share)))];
}

/// <summary>The cluster's measured delays, as a model for predictions and as a report for display.</summary>
internal sealed record MeasuredDelays(DelayModel Model, TrialDelays Report);
