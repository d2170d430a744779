using System.Runtime.CompilerServices;
using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Quorums;
using Coterie.Coordinator.Reads.Repair;
using Coterie.Coordinator.Reads.Rounds;
using Coterie.Coordinator.Reads.Rows;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Reads;

/// <summary>Coordinates leaderless reads. A partition normally takes one step; short reads and ring scans take several.</summary>
public sealed class ReadCoordinator : IReadCoordinator, IAsyncDisposable
{
    private readonly ClusterContext _cluster;
    private readonly CoordinatorCounters _counters;
    private readonly CoordinatorOptions _options;
    private readonly ILogger _logger;
    private readonly ReadRoundSender _rounds;
    private readonly BackgroundRepairs _background;
    private readonly RangeReader _reader;
    private readonly Func<ReplicaSet, ReplicaSet> _chooseSelf;
    private int _unanswered;

    public ReadCoordinator(
        ClusterContext cluster, CoordinatorCounters counters, CoordinatorOptions options, ILogger<ReadCoordinator> logger)
    {
        _cluster = cluster;
        _counters = counters;
        _options = options;
        _logger = logger;
        var self = new ReplicaSet([cluster.Self], [""], "");
        _chooseSelf = _ => self;
        _rounds = new ReadRoundSender(cluster, counters, options);
        _background = new BackgroundRepairs(
            options.BackgroundRepairsMax, counters.RepairsDropped,
            (command, replicas, context) => _reader!.RepairAsync(command, replicas, context));
        _reader = new RangeReader(_rounds, _background, logger);
        _rounds.DifferenceFound = _background.Start;
        cluster.Metadata.Changed += ForgetDropped;
    }

    /// <summary>The number of reads whose client is waiting.</summary>
    public int Unanswered => Volatile.Read(ref _unanswered);

    internal ReadRoundSender Rounds => _rounds;

    public async ValueTask DisposeAsync()
    {
        _cluster.Metadata.Changed -= ForgetDropped;
        await _background.DisposeAsync();
        _rounds.Dispose();
    }

    public ValueTask<ReadOutcome> ReadAsync(ReadRequest request) =>
        OwnCopy.StalenessFor(_cluster, request) is { } staleness ? ReadOwnCopyAsync(request, staleness)
        : AwaitsTwoCopies(request) ? ReadTwoCopiesAsync(request)
        : ReadFromAsync(request, null);

    public async ValueTask<ReadOutcome?[]> TryReadManyAsync(ReadRequest request, IReadOnlyList<ReadCommand> commands)
    {
        var metadata = _cluster.Metadata.Current;
        if (request.WantReport || request.Table.Options.ReadRepair == ReadRepair.Async
            || AwaitsTwoCopies(request) || request.MaxStaleness is not null
            || Unanswered >= _options.ReadsInFlightMax || _cluster.Maps.For(request.Keyspace.Name) is not { } map)
        {
            return [];
        }

        // The single reads that follow a failure have their own timeouts, so this attempt gives up early.
        var deadline = _rounds.DeadlineAfter(request.Timeout / 4);
        var context = new ReadContext(request.Keyspace, request.Table, request.Requirement, request.Timeout, deadline, Report: null)
        {
            Placed = metadata.Epoch,
            WithDeletions = request.WithDeletions,
        };
        var outcomes = new ReadOutcome?[commands.Count];
        await Task.WhenAll(ReadGroup.Of(commands, map).ConvertAll(group => ReadGroupAsync(group, context, outcomes)));
        return outcomes;
    }

    /// <summary>Reads from some of the replicas only.</summary>
    /// <param name="choose">Selects which of a range's replicas to query; null for all.</param>
    internal ValueTask<ReadOutcome> ReadFromAsync(ReadRequest request, Func<ReplicaSet, ReplicaSet>? choose) => ReadAsync(request, choose, isRepeated: false);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadOutcome> ReadOwnCopyAsync(ReadRequest request, TimeSpan staleness)
    {
        var (one, wait) = (new ReplicaRequirement(RequirementScope.Anywhere, 1), TwoCopies.ReadWait(request.Timeout));
        var own = await ReadFromAsync(request with { Requirement = one, Timeout = wait, IsTentative = true }, _chooseSelf);
        if (!own.Outcome.IsSuccess)
        {
            return await ReadAsync(request with { MaxStaleness = null, Timeout = request.Timeout - wait });
        }

        _counters.ReadsWithinBound.Increment();
        own.Report?.Staleness = staleness;
        return own;
    }

    private bool AwaitsTwoCopies(in ReadRequest request) =>
        request.Requirement.Share == ReplicaShare.MajorityOrOne && _cluster.Maps.For(request.Keyspace.Name) is { } map
        && TwoCopies.AreAwaited(map.Lookup(request.Command.Token), request.Requirement, _cluster.Liveness);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadOutcome> ReadTwoCopiesAsync(ReadRequest request)
    {
        var wait = TwoCopies.ReadWait(request.Timeout);
        var first = request with { Requirement = request.Requirement.Exactly(2), Timeout = wait, IsTentative = true };
        var both = await ReadFromAsync(first, null);
        return both.Outcome.IsSuccess ? both : await ReadFromAsync(request with { Timeout = request.Timeout - wait }, null);
    }

    private ValueTask<ReadOutcome> ReadAsync(in ReadRequest request, Func<ReplicaSet, ReplicaSet>? choose, bool isRepeated)
    {
        if (Interlocked.Increment(ref _unanswered) > _options.ReadsInFlightMax)
        {
            Interlocked.Decrement(ref _unanswered);
            _counters.ReadEnded(RequestResult.Overloaded);
            return new ValueTask<ReadOutcome>(Failed(new RequestOutcome(RequestResult.Overloaded, request.Requirement.Count, 0, 0, DataPresent: false), null));
        }

        var context = new ReadContext(
            request.Keyspace, request.Table, request.Requirement, request.Timeout, _rounds.DeadlineAfter(request.Timeout), request.WantReport ? new ReplicaReportBuilder() : null)
        {
            Placed = _cluster.Metadata.Current.Epoch,
            IsRetry = isRepeated,
            IsTentative = request.IsTentative,
            WithDeletions = request.WithDeletions,
        };
        var map = _cluster.Maps.For(request.Keyspace.Name);
        if (request.Command.PartitionKey is null)
        {
            return new ValueTask<ReadOutcome>(ScanAsync(request.Command, Chosen(map?.Ranges ?? [], choose), context, choose));
        }

        var replicas = map?.Lookup(request.Command.Token) ?? ReplicaSet.Empty;
        return ReadPartitionAsync(request.Command, choose is null ? replicas : choose(replicas), context, choose);
    }

    /// <summary>Narrows each range to the chosen replicas. It is a separate method so that its caller allocates no closure on every read.</summary>
    private static IReadOnlyList<TokenRange> Chosen(IReadOnlyList<TokenRange> ranges, Func<ReplicaSet, ReplicaSet>? choose) =>
        choose is null ? ranges : [.. ranges.Select(range => range with { Replicas = choose(range.Replicas) })];

    private static ReadOutcome Failed(RequestOutcome outcome, ReplicaReportBuilder? report) => new(outcome, [], Exhausted: false, report?.Build(outcome.Required));

    private static ReadOutcome Answer(in RangeResult result, in ReadContext context) =>
        new(result.Outcome, result.Partitions, Exhausted: result.StoppedAfter is null, context.Report?.Build(result.Outcome.Required));

    /// <summary>Reads one partition. Hot path: if the digests match, only this pooled state machine is needed; rare cases allocate tasks.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadOutcome> ReadPartitionAsync(ReadCommand command, ReplicaSet replicas, ReadContext context, Func<ReplicaSet, ReplicaSet>? choose)
    {
        try
        {
            var round = await _reader.AskAsync(command, replicas, context);
            var result = round.Verdict == ReadVerdict.Complete ? _reader.Decode(round, context) : default;
            var outcome = round.Verdict == ReadVerdict.Complete && IsFinal(result, command)
                ? Answer(result, context)
                : await ContinueAsync(round, result, command, replicas, context);
            if (HasMoved(outcome.Outcome.Result, context))
            {
                outcome = context.IsRetry ? AsMoved(outcome) : await RetryAsync(command, context, choose, outcome);
            }

            Count(outcome, context);
            return outcome;
        }
        finally
        {
            Interlocked.Decrement(ref _unanswered);
        }
    }

    /// <summary>Sets the outcomes of those reads for which enough replicas return the same rows.</summary>
    private async Task ReadGroupAsync(ReadGroup group, ReadContext context, ReadOutcome?[] outcomes)
    {
        Interlocked.Increment(ref _unanswered);
        try
        {
            var round = await _rounds.AskAsync(group.Commands[0], group.Replicas, context, ReadMode.Rows, many: group.Commands);
            if (round.Verdict != ReadVerdict.Complete)
            {
                return;
            }

            var messages = round.Participants!.Select(static replica => new ReadOnlyMemory<byte>(replica.Rows)).ToArray();
            for (var i = 0; i < group.Commands.Count; i++)
            {
                if (ReadGroup.TakeAgreed(messages) is not { IsEmpty: false } reply)
                {
                    continue;
                }

                var response = ReadReply.Decode(reply);
                var result = new RangeResult(round.Outcome, response.Partitions, response.StoppedAfter, Reconciled: false);
                if (IsFinal(result, group.Commands[i]))
                {
                    outcomes[group.Positions[i]] = Answer(result, context);
                    _counters.ReadEnded(RequestResult.Success);
                }
            }
        }
        catch (MalformedDataException exception)
        {
            _counters.MalformedReplies.Increment();
            CoordinatorLog.MalformedRows(_logger, context.Table.StorageId, exception.Message);
        }
        finally
        {
            Interlocked.Decrement(ref _unanswered);
        }
    }

    /// <summary>Whether the read may have failed because its range moved: replicas chosen at the start can leave between rounds.</summary>
    private bool HasMoved(RequestResult result, in ReadContext context) =>
        result == RequestResult.Moved
        || (result is RequestResult.Unavailable or RequestResult.Timeout or RequestResult.Failure
            && _cluster.Metadata.Current.HasMovedSince(context.Placed));

    private void Count(in ReadOutcome outcome, in ReadContext context)
    {
        if (outcome.Outcome.IsSuccess || !context.IsTentative)
        {
            _counters.ReadEnded(outcome.Outcome.Result);
        }
    }

    private static ReadOutcome AsMoved(in ReadOutcome outcome) => outcome with { Outcome = outcome.Outcome with { Result = RequestResult.Moved } };

    private Task<ReadOutcome> RetryAsync(ReadCommand command, ReadContext context, Func<ReplicaSet, ReplicaSet>? choose, ReadOutcome first)
    {
        var request = new ReadRequest(context.Keyspace, context.Table, command, context.Requirement, context.Timeout, context.Report is not null)
        {
            WithDeletions = context.WithDeletions,
        };
        var left = _cluster.Time.GetElapsedTime(_cluster.Time.GetTimestamp(), context.Deadline);
        return _cluster.RetryMovedAsync(request with { Timeout = left }, first, again => ReadAsync(again, choose, isRepeated: true));
    }

    private async Task<ReadOutcome> ContinueAsync(ReadRoundResult round, RangeResult result, ReadCommand command, ReplicaSet replicas, ReadContext context)
    {
        if (round.Verdict != ReadVerdict.Complete)
        {
            result = await _reader.FinishAsync(round, command, replicas, context);
        }

        if (!result.Outcome.IsSuccess)
        {
            return Failed(result.Outcome, context.Report);
        }

        return IsFinal(result, command)
            ? Answer(result, context)
            : await new PartitionScan(_reader, _counters, _logger, command, context).ContinueAsync(replicas, result);
    }

    private async Task<ReadOutcome> ScanAsync(ReadCommand command, IReadOnlyList<TokenRange> ranges, ReadContext context, Func<ReplicaSet, ReplicaSet>? choose)
    {
        try
        {
            var outcome = await new RingScan(_reader, _counters, _logger, command, context).RunAsync(ranges);
            if (HasMoved(outcome.Outcome.Result, context))
            {
                outcome = context.IsRetry ? AsMoved(outcome) : await RetryAsync(command, context, choose, outcome);
            }

            Count(outcome, context);
            return outcome;
        }
        finally
        {
            Interlocked.Decrement(ref _unanswered);
        }
    }

    /// <summary>
    /// Whether the result can be returned as it is. One replica's rows respect the limit, but merged rows may not. After columns were
    /// dropped, a replica may have counted rows that no longer exist.
    /// </summary>
    private static bool IsFinal(in RangeResult result, ReadCommand command) =>
        result.Outcome.IsSuccess && !result.Reconciled && command.ResumeAfter is null
        && (result.StoppedAfter is null || (command.DroppedFrom is null && LiveRows.Of(result.Partitions, command) >= command.Limit));

    private void ForgetDropped(ClusterMetadata before, ClusterMetadata after)
    {
        var tables = new HashSet<uint>();
        foreach (var keyspace in after.Keyspaces.Values)
        {
            foreach (var table in keyspace.TablesInUse)
            {
                tables.Add(table.StorageId.Value);
            }
        }

        _rounds.Speculation.Forget(table => !tables.Contains(table));
    }
}
