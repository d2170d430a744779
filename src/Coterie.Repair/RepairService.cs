using Coterie.Cluster.Clocks;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Repair.Exchanges;
using Coterie.Repair.Schedule;

namespace Coterie.Repair;

/// <summary>
/// Anti-entropy: compares this node's data with each other replica and repairs both sides, continuously and on request. Background
/// comparisons start one at a time; a long one continues beside those of other tables, and shares the rate limit with them.
/// Idle tables are skipped: one request per peer confirms that they are all unchanged.
/// </summary>
public sealed class RepairService : BackgroundLoop
{
    private const int AttemptsMax = 30;

    /// <summary>The comparisons of a handover that run at once. Most find equal trees, and only wait for round trips.</summary>
    private const int HandoverLanes = 8;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>How long a background comparison may keep those of other tables waiting.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    /// <summary>How long fetched change marks (<see cref="TableMarks"/>), which reveal idle tables, are reused before they are fetched again.</summary>
    private static readonly TimeSpan MarksAgeMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MarksTimeout = TimeSpan.FromSeconds(2);

    private readonly RepairParts _parts;
    private readonly RepairSchedule _schedule;
    private readonly long _started;
    private readonly TrackedLock _lock = new();
    private readonly List<Task> _runs = [];

    /// <summary>The keys of the targets that runs are comparing. A background exchange of one would make the run's fail.</summary>
    private readonly List<string> _inRuns = [];

    private bool _isDisposed;

    // Changed only by the background loop.
    private readonly RunningComparisons _running = new();
    private readonly IdlePairs _resting = new();
    private readonly PagePermits _pages = new();
    private ClusterMetadata? _followed;
    private List<RepairTarget> _targets = [];

    public RepairService(RepairParts parts)
    {
        _parts = parts;
        _schedule = new RepairSchedule(parts.Cluster.Self, parts.Options);
        parts.Cluster.Liveness.Changed += LivenessChanged;
        _started = parts.Cluster.Time.GetTimestamp();
    }

    private TimeSpan Now => _parts.Cluster.Time.GetElapsedTime(_started);

    /// <summary>Starts, at once and unthrottled, the run's comparisons that this node drives. Their progress is recorded in the run.</summary>
    /// <returns>False if the node is stopping and nothing was started.</returns>
    public bool Begin(RepairRun run)
    {
        using (_lock.Enter())
        {
            if (_isDisposed)
            {
                return false;
            }

            _runs.RemoveAll(static task => task.IsCompleted);
            _runs.Add(RunAsync(run));
            return true;
        }
    }

    /// <summary>The repair state of every table and peer that this node drives.</summary>
    public IReadOnlyList<RepairPair> Pairs() =>
    [
        .. from target in Targets()
           where !target.IsAlone
           let state = _parts.Counters.StateOf(target.Key)
           group (state.EqualAt, state.Failure, CreatedAt: _parts.Counters.CreatedAt(target.Key))
           by (target.Table.Keyspace, Name: target.Table.OwnerName, target.Peer) into pair
           select new RepairPair(
               pair.Key.Keyspace,
               pair.Key.Name,
               pair.Key.Peer,
               pair.Any(static state => state.EqualAt is null) ? null : pair.Min(static state => state.EqualAt),
               pair.FirstOrDefault(static state => state.Failure is not null).Failure)
           {
               CreatedAt = pair.Where(static state => state.EqualAt is null).Min(static state => state.CreatedAt),
           },
    ];

    public override async ValueTask DisposeAsync()
    {
        _parts.Cluster.Liveness.Changed -= LivenessChanged;
        Task[] runs;
        using (_lock.Enter())
        {
            _isDisposed = true;
            runs = [.. _runs];
        }

        await base.DisposeAsync();
        await Task.WhenAll(runs);
        await Tasks.EndOf(Task.WhenAll(_running.Tasks));
        _pages.Dispose();
    }

    private bool IsStored(StorageId id) => _parts.Cluster.Metadata.Current.StoredTables.Any(table => table.StorageId == id);

    private List<RepairTarget> Targets() => RepairTarget.DrivenBy(_parts.Cluster.Self, _parts.Cluster.Metadata.Current, _parts.Cluster.Maps);

    protected override async Task RunAsync()
    {
        while (_parts.Options.Enabled)
        {
            await WaitAsync(_parts.Cluster.Time.UntilNext(Tick));
            Stopping.ThrowIfCancellationRequested();
            await RecordEndedAsync();
            await CompareDueAsync();
        }
    }

    private async Task CompareDueAsync()
    {
        Dictionary<NodeId, TableMarks> marks = [];
        TimeSpan? asked = null;
        while (Next() is var (target, kind))
        {
            if (!kind.IsAwaited && (asked is not { } at || Now - at > MarksAgeMax))
            {
                var began = _parts.Cluster.Time.GetUtcNow();
                marks = await AskMarksAsync();
                asked = Now;
                SkipIdlePairs(marks, began);
                continue;
            }

            var part = new RepairPart(target.Table.Keyspace, target.Table.Name, target.Peer, new ExchangeFigures());
            part.Failure = IsInRun(target) ? "A run is comparing these replicas." : null;
            var task = part.Failure is not null
                ? Task.CompletedTask
                : CompareAsync(target, part, run: null, kind.IsAwaited ? null : ShareOfRate, AwaitsHints(kind));
            _running.Add(new Comparison(target, kind, kind.IsAwaited ? null : MarksOf(target, marks), part, task));
            _ = SignalAfterAsync(task);

            // A comparison with a far peer mostly waits for round trips, so the next one starts at once.
            await (kind is { IsFar: true, IsAwaited: false } ? RecordEndedAsync() : WaitForTurnAsync(task));
        }
    }

    /// <summary>Waits until the comparison has ended or has had its turn, or until a range move can start one.</summary>
    private async Task WaitForTurnAsync(Task comparison)
    {
        var end = Now + Turn;
        while (!comparison.IsCompleted && end - Now is { Ticks: > 0 } left && Next() is not (_, { IsAwaited: true }))
        {
            await WaitAsync(left);
            Stopping.ThrowIfCancellationRequested();
            await RecordEndedAsync();
        }

        await RecordEndedAsync();
    }

    private bool IsInRun(RepairTarget target)
    {
        using (_lock.Enter())
        {
            return _inRuns.Contains(target.Key);
        }
    }

    private bool AwaitsHints(TargetClass kind)
    {
        using (_lock.Enter())
        {
            return _schedule.AwaitsHints(kind);
        }
    }

    private double ShareOfRate() => (double)_parts.Options.RowsPerSecond / Math.Max(1, _running.Count);

    private async Task SignalAfterAsync(Task comparison)
    {
        await Tasks.EndOf(comparison);
        Signal();
    }

    private async Task RecordEndedAsync()
    {
        while (_running.TakeEnded() is { } ended)
        {
            await ended.Task;
            Record(ended.Target, ended.MarksBefore, ended.Part);
        }
    }

    private void Record(RepairTarget target, PairMarks? before, RepairPart part)
    {
        if (part is { Failure: null, End.IsPostponed: true })
        {
            using (_lock.Enter())
            {
                _schedule.Postponed(target, Now);
            }

            return;
        }

        _resting.Exchanged(target, before, part is { Failure: null, End.IsRefilling: false, Figures.RowsDifferent: 0 }, Now);
        using (_lock.Enter())
        {
            if (part.Failure is null && part.End.Counts)
            {
                _schedule.Exchanged(target);
            }

            if (target.IsRelay && part is { Failure: not null, IsPeerAhead: false })
            {
                _schedule.AbandonRelay(target);
            }

            // An incomplete replica is normally compared again early, but not while its ranges move: a new replica is complete once it
            // has compared with enough peers, and the move's next step makes the target due again.
            var succeeded = part.Failure is null && (!part.End.IsRefilling || target.Group.IsMoving);
            _schedule.Ended(target, succeeded, Now, wasTooSoon: part is { Failure: null, End.Counts: false });
        }
    }

    private void Follow(ClusterMetadata metadata)
    {
        if (ReferenceEquals(metadata, _followed))
        {
            return;
        }

        _followed = metadata;
        _targets = Targets();
        ForgetAllBut(_targets);
        _resting.Keep(_targets.Select(static target => target.Key).ToHashSet(StringComparer.Ordinal));
        using (_lock.Enter())
        {
            _schedule.Update(_targets, Now);
        }
    }

    private PairMarks? MarksOf(RepairTarget target, Dictionary<NodeId, TableMarks> marks) =>
        PairMarks.Of(target.Table.StorageId.Value, marks.GetValueOrDefault(_parts.Cluster.Self), marks.GetValueOrDefault(target.Peer));

    /// <summary>Fetches the live nodes' change marks, which reveal idle tables. Omits nodes without a valid reply.</summary>
    private async Task<Dictionary<NodeId, TableMarks>> AskMarksAsync()
    {
        var marks = new Dictionary<NodeId, TableMarks>();
        var nodes = _targets.Select(static target => target.Peer).Append(_parts.Cluster.Self).Distinct().Order();
        var asked = nodes.Where(_parts.Cluster.Liveness.IsAlive)
            .Select(node => (node, _parts.Cluster.Messenger.AskAsync(node, Verb.TreeMarks, [], MarksTimeout, Stopping)))
            .ToList();
        foreach (var (node, answer) in asked)
        {
            var reply = await answer;
            try
            {
                if (reply.Status == ReplyStatus.Ok)
                {
                    marks.Add(node, TableMarks.Read(reply.Body));
                }
            }
            catch (MalformedDataException exception)
            {
                _parts.Logger.Nonsense("*", "*", node, exception.Message);
            }
        }

        return marks;
    }

    /// <summary>Records every idle replica pair as equal, even if not yet due, so that all fall due together and one request checks them all.</summary>
    private void SkipIdlePairs(Dictionary<NodeId, TableMarks> marks, DateTimeOffset began)
    {
        var now = Now;
        foreach (var target in _targets.Where(target => _resting.IsAtRest(target, MarksOf(target, marks), now)))
        {
            _parts.Counters.BecameEqual(target.Key, new LastEqual(target.Table.Keyspace, target.Table.Name, target.Peer, began));
            using (_lock.Enter())
            {
                _schedule.Ended(target, succeeded: true, now);
            }
        }
    }

    /// <summary>The next target under the current metadata, and its class.</summary>
    private (RepairTarget Target, TargetClass Class)? Next()
    {
        Follow(_parts.Cluster.Metadata.Current);
        var hints = _parts.HintsExchanged();
        using (_lock.Enter())
        {
            _schedule.ObserveHints(hints, Now);
            return _schedule.Next(Now, _parts.Cluster.Liveness.IsAlive, _running) is { } next ? (next, _schedule.ClassOf(next)) : null;
        }
    }

    private bool IsCurrent(RepairTarget target) => _parts.Cluster.Maps.For(target.Table.Keyspace)?.Groups.Any(group => group.Name == target.Group.Name) ?? false;

    private async Task RunAsync(RepairRun run)
    {
        try
        {
            await Task.Yield();
            var targets = Targets();
            ForgetAllBut(targets);
            targets = targets.FindAll(target => !target.IsAlone && !target.IsRelay && run.Covers(target.Table));
            var groups = (_parts.Groups?.Driven() ?? []).ConvertAll(one => one with { Tables = one.Tables.FindAll(run.Covers) });
            if (run.IsHandover)
            {
                (targets, groups) = (RepairTarget.AllOf(_parts.Cluster.Self, _parts.Cluster.Metadata.Current, _parts.Cluster.Maps), []);
            }

            run.PartsTotal = targets.Count + groups.Sum(static one => one.Tables.Count * (one.Group.Nodes.Length - 1));
            var lanes = targets.Index().GroupBy(one => run.IsHandover ? one.Index % HandoverLanes : 0, static one => one.Item);
            await Tasks.AllAsync([.. lanes.Select(lane => CompareInTurnAsync(run, lane))]);
            foreach (var (group, tables) in groups.Where(static one => one.Tables.Count > 0))
            {
                await _parts.Groups!.RepairAsync(run, group, tables, Stopping);
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
        catch (Exception exception)
        {
            _parts.Logger.Stopped(exception);
            _parts.Broken(exception);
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
        var started = _parts.Cluster.Time.GetTimestamp();
        run.Add(part);
        using (_lock.Enter())
        {
            _inRuns.Add(target.Key);
        }

        for (var attempt = 1; ; attempt++)
        {
            await CompareAsync(target, part, run, rowsPerSecond: null, awaitsHints: false);
            if (part.Failure is not null && !IsStored(target.Table.StorageId))
            {
                // The table was discarded since the run began, so there is nothing left to repair.
                part.Failure = null;
            }

            if (part.Failure is null || attempt == AttemptsMax || !_parts.Cluster.Liveness.IsAlive(target.Peer)
                || (run.IsHandover && !IsCurrent(target)))
            {
                break;
            }

            await Task.Delay(Tick, _parts.Cluster.Time, Stopping);
        }

        using (_lock.Enter())
        {
            _inRuns.Remove(target.Key);
        }

        part.Elapsed = _parts.Cluster.Time.GetElapsedTime(started);
        part.IsDone = true;
    }

    /// <param name="run">Null for a background comparison.</param>
    private async Task CompareAsync(RepairTarget target, RepairPart part, RepairRun? run, Func<double>? rowsPerSecond, bool awaitsHints)
    {
        var dryRun = run is { DryRun: true };
        var began = _parts.Cluster.Time.GetUtcNow();
        var figures = part.Figures;
        var before = new ExchangeFigures();
        before.Add(figures);
        try
        {
            var replicas = new ReplicaRequests(
                _parts.Cluster.Messenger, _parts.Cluster.Self, _parts.Options.RequestTimeout, figures, Stopping)
            {
                Began = _parts.Cluster.Metadata.Current.Epoch,
            };
            var begun = StartOfExchange();
            var rules = _parts.Backlog.RulesOf(target.Table, begun);
            var clock = ExchangeClock.Of(_parts.Cluster.Time, Stopping);
            var session = new ExchangeSession(
                target.Table.StorageId, rules, target.Group, _parts.Cluster.Self, target.Peer, replicas, clock)
            {
                Overlap = _parts.Cluster.Distances.Overlap(_parts.Cluster.Self, target.Peer),
                Permits = _pages,
                AwaitsHints = awaitsHints,
                IsHandover = run is { IsHandover: true },
            };
            var ring = _parts.Cluster.Metadata.Current.Ring;
            var pace = new Pace(_parts.Cluster.Time, figures, rowsPerSecond, () => ReferenceEquals(ring, _parts.Cluster.Metadata.Current.Ring) || IsCurrent(target), Stopping);
            var salt = (ulong)_parts.Random.NextInt64();
            if (dryRun)
            {
                await session.RunDryAsync(begun, figures, salt, pace);
            }
            else
            {
                part.End = await session.RunAsync(begun, figures, salt, pace);
            }

            part.Failure = null;
            if (part.End.IsPostponed)
            {
                return;
            }

            if (!dryRun || figures.RowsDifferent == before.RowsDifferent)
            {
                _parts.Counters.BecameEqual(target.Key, new LastEqual(target.Table.Keyspace, target.Table.Name, target.Peer, began));
            }
        }
        catch (ExchangeFailedException exception)
        {
            (part.Failure, part.IsPeerAhead) = (exception.Message, exception.IsPeerAhead);
            _parts.Logger.ExchangeFailed(target.Table.Keyspace, target.Table.Name, target.Peer, exception.Message);
        }
        catch (MalformedDataException exception)
        {
            part.Failure = $"An answer that cannot be: {exception.Message}";
            _parts.Logger.Nonsense(target.Table.Keyspace, target.Table.Name, target.Peer, exception.Message);
        }
        catch (Exception exception) when (exception is not (OperationCanceledException or BrokenInvariantException))
        {
            // A failure such as an oversized message or low memory affects only this exchange, and is no reason to stop the node.
            part.Failure = exception.Message;
            _parts.Logger.ExchangeBroken(target.Table.Keyspace, target.Table.Name, target.Peer, exception);
        }

        var done = ExchangeFigures.Difference(figures, before);
        _parts.Counters.Ended(done, part.Failure is null);
        _parts.Counters.Compared(target.Key, part.Failure);
        if (done.LeavesWrong > 0)
        {
            _parts.Logger.LeavesWrong(done.LeavesWrong, target.Table.Keyspace, target.Table.Name, string.Join(" and ", figures.Suspects));
        }

        if (done.RowsSent > 0)
        {
            _parts.Logger.Repaired(target.Table.Keyspace, target.Table.Name, target.Peer, done.RowsDifferent, done.RowsSent);
        }
    }

    /// <summary>
    /// The time that identifies an exchange and sets its floor and cut. Without a confirmed time it is the uptime, a moment in 1970: the
    /// exchange then repairs rows, but raises neither.
    /// </summary>
    private CreationTime StartOfExchange() =>
        new(Math.Max(_parts.Cluster.Time.GetConfirmedNow().ToUnixTimeMilliseconds(), (long)Now.TotalMilliseconds));

    private void ForgetAllBut(List<RepairTarget> targets) =>
        _parts.Counters.Keep(targets.Select(static target => target.Key).ToHashSet(StringComparer.Ordinal), _parts.Cluster.Time.GetUtcNow());

    private void LivenessChanged(NodeId node, bool isAlive)
    {
        if (isAlive)
        {
            using (_lock.Enter())
            {
                _schedule.Returned(node, Now);
            }
        }
    }
}

/// <summary>A table's repair state with one other replica, over all ranges that the two share.</summary>
/// <param name="Peer">The other replica.</param>
/// <param name="EqualAt">The time up to which all ranges are known to match; null if one is unverified since startup.</param>
/// <param name="Failure">Why the last comparison of some range failed; null if none failed.</param>
public sealed record RepairPair(string Keyspace, string Table, NodeId Peer, DateTimeOffset? EqualAt, string? Failure)
{
    /// <summary>Since when this node has had the oldest unverified range to compare; null if all are verified.</summary>
    public DateTimeOffset? CreatedAt { get; init; }
}
