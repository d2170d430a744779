using Coterie.Cluster.Staleness;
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
    private const int RenewalsPerInterval = 4;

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
    private readonly PairComparer _comparer;
    private readonly RepairRuns _runs;

    // Changed only by the background loop.
    private readonly RunningComparisons _running = new();
    private readonly IdlePairs _resting = new();
    private ClusterMetadata? _followed;
    private TimeSpan _nextRenewal;
    private Task _renewal = Task.CompletedTask;
    private List<RepairTarget> _targets = [];

    public RepairService(RepairParts parts)
    {
        _parts = parts;
        _schedule = new RepairSchedule(parts.Cluster.Self, parts.Options);
        parts.Cluster.Liveness.Changed += LivenessChanged;
        _started = parts.Cluster.Time.GetTimestamp();
        _comparer = new PairComparer(parts, Stopping);
        _runs = new RepairRuns(parts, _comparer, Stopping);
    }

    private TimeSpan Now => _parts.Cluster.Time.GetElapsedTime(_started);

    /// <inheritdoc cref="RepairRuns.Begin"/>
    public bool Begin(RepairRun run) => _runs.Begin(run);

    /// <summary>The repair state of every table and peer that this node drives.</summary>
    public IReadOnlyList<RepairPair> Pairs() =>
    [
        .. from target in _comparer.Targets()
           where !target.IsAlone
           group _parts.Counters.FailureOf(target.Key) by (target.Table.Keyspace, Name: target.Table.OwnerName, target.Peer) into pair
           select new RepairPair(pair.Key.Keyspace, pair.Key.Name, pair.Key.Peer, pair.OfType<string>().FirstOrDefault()),
    ];

    public override async ValueTask DisposeAsync()
    {
        _parts.Cluster.Liveness.Changed -= LivenessChanged;
        var runs = _runs.CloseAsync();
        await base.DisposeAsync();
        await runs;
        await Tasks.EndOf(Task.WhenAll([.. _running.Tasks, _renewal]));
        _comparer.Dispose();
    }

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
        RenewReceiptsIfDue();
        while (Next() is var (target, kind))
        {
            RenewReceiptsIfDue();
            if (!kind.IsAwaited && (asked is not { } at || Now - at > MarksAgeMax))
            {
                marks = await AskMarksAsync(_targets.Select(static one => one.Peer).Append(_parts.Cluster.Self).Distinct().Order());
                asked = Now;
                SkipIdlePairs(marks);
                continue;
            }

            var part = new RepairPart(target.Table.Keyspace, target.Table.Name, target.Peer, new ExchangeFigures());
            part.Failure = _runs.Includes(target) ? "A run is comparing these replicas." : null;
            var task = part.Failure is not null
                ? Task.CompletedTask
                : _comparer.CompareAsync(target, part, run: null, kind.IsAwaited ? null : ShareOfRate, AwaitsHints(kind));
            _running.Add(new Comparison(target, kind, kind.IsAwaited ? null : MarksOf(target, marks), part, task));
            _ = SignalAfterAsync(task);

            // A comparison with a far peer mostly waits for round trips, so the next one starts at once.
            await (kind is { IsFar: true, IsAwaited: false } ? RecordEndedAsync() : WaitForTurnAsync(task));
        }
    }

    /// <summary>Keeps the bounds of idle tables as low as those of the tables that are compared in each interval.</summary>
    private void RenewReceiptsIfDue()
    {
        if (Now >= _nextRenewal && _renewal.IsCompleted)
        {
            _nextRenewal = Now + (_parts.Options.Interval / RenewalsPerInterval);
            _renewal = RenewReceiptsAsync();
        }
    }

    private async Task RenewReceiptsAsync()
    {
        var (receipts, asked) = (_parts.Cluster.Receipts, _parts.Cluster.Receipts.Now);
        foreach (var (peer, marks) in await AskMarksAsync(receipts.IdlePeers(_parts.Options.Interval)))
        {
            receipts.Renew(peer, marks, asked);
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

        // A pair that rested without receipts would have no bound on its staleness meanwhile.
        var isDone = part is { Failure: null, End.IsRefilling: false, Figures.RowsDifferent: 0 }
            && (part.End.HasReceipts || _followed?.FormatLevel < Receipts.Since);
        _resting.Exchanged(target, before, isDone, Now);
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

        if (metadata.FormatLevel != _followed?.FormatLevel)
        {
            _resting.Keep(new HashSet<string>());
        }

        _followed = metadata;
        _targets = _comparer.Targets();
        _comparer.ForgetAllBut(_targets);
        _parts.Cluster.Receipts.Follow(_parts.Cluster.Maps);
        _resting.Keep(_targets.Select(static target => target.Key).ToHashSet(StringComparer.Ordinal));
        using (_lock.Enter())
        {
            _schedule.Update(_targets, Now);
        }
    }

    private PairMarks? MarksOf(RepairTarget target, Dictionary<NodeId, TableMarks> marks) =>
        PairMarks.Of(target.Table.StorageId.Value, marks.GetValueOrDefault(_parts.Cluster.Self), marks.GetValueOrDefault(target.Peer));

    /// <summary>Fetches the live nodes' change marks, which reveal idle tables. Omits nodes without a valid reply.</summary>
    private async Task<Dictionary<NodeId, TableMarks>> AskMarksAsync(IEnumerable<NodeId> nodes)
    {
        var marks = new Dictionary<NodeId, TableMarks>();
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

    /// <summary>Skips every idle pair, even if it is not due, so that all fall due together and one request checks them all.</summary>
    private void SkipIdlePairs(Dictionary<NodeId, TableMarks> marks)
    {
        var now = Now;
        foreach (var target in _targets.Where(target => _resting.IsAtRest(target, MarksOf(target, marks), now)))
        {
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
/// <param name="Failure">Why the last comparison of some range failed; null if none failed.</param>
public sealed record RepairPair(string Keyspace, string Table, NodeId Peer, string? Failure);
