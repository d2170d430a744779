using System.Buffers;
using Coterie.Cluster;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Quorums;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Paxos;

/// <summary>
/// Coordinates conditional writes in leaderless keyspaces with Paxos. Prepare: a majority promises and returns the rows, on which the
/// condition is evaluated. Accept: a majority accepts the proposal. Commit: it is sent as an ordinary write, at the client's consistency
/// level. Other proposers' pending proposals are finished first. Without contention, a fast path skips the prepare phase.
/// </summary>
public sealed class PaxosWriteCoordinator : IConditionalWriteCoordinator
{
    private readonly ClusterContext _cluster;
    private readonly PartitionProposer _proposer;
    private readonly IReadCoordinator _reads;
    private readonly IWriteCoordinator _writes;
    private readonly StoredTimestamps _stored;
    private readonly WaitQueues _queues;
    private readonly CoordinatorCounters _counters;

    internal PaxosWriteCoordinator(
        ClusterContext cluster, PartitionProposer proposer, IReadCoordinator reads, IWriteCoordinator writes, WaitQueues queues, CoordinatorCounters counters)
    {
        _cluster = cluster;
        _proposer = proposer;
        _reads = reads;
        _writes = writes;
        _stored = new StoredTimestamps(reads, cluster.Time);
        _queues = queues;
        _counters = counters;
    }

    public async ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request)
    {
        var began = _cluster.Time.GetTimestamp();
        using var place = await _queues.EnterPartitionAsync(request.Read);
        try
        {
            return await new Attempts(this, request, place, began).RunAsync();
        }
        catch (Exception e) when (e is MalformedDataException or TooMuchToCompareException)
        {
            return Ended(Find(request).Replicas, RequestResult.Failure) with { IsTooLarge = e is TooMuchToCompareException };
        }
    }

    private (ReplicaSet Replicas, Voters Voters) Find(in ConditionalRequest request) =>
        Voters.Find(_cluster.Maps, request.Keyspace.Name, request.Read.Token, request.SerialRequirement.Scope == RequirementScope.LocalDatacenter);

    private ConditionalOutcome Ended(ReplicaSet replicas, RequestResult result, int alive = 0)
    {
        _counters.WriteEnded(result);
        return new ConditionalOutcome(replicas.OutcomeOf(result, alive), IsApplied: false, []);
    }

    /// <summary>Runs the Paxos rounds of one request until it is applied, its condition fails, or it times out.</summary>
    private sealed class Attempts
    {
        private readonly PaxosWriteCoordinator _owner;
        private readonly ConditionalRequest _request;
        private readonly WaitQueues.Place _place;
        private readonly long _began;
        private readonly byte[] _read;
        private ReplicaSet _replicas;
        private Voters _voters;
        private volatile bool _isFloorAhead;

        /// <summary>
        /// This request's proposals, each with the rows it was based on. All follow the same committed proposal, and any of them may have
        /// been decided or may still be.
        /// </summary>
        private readonly List<(Proposal Proposal, IReadOnlyList<PartitionRows> Rows)> _tried = [];

        public Attempts(PaxosWriteCoordinator owner, in ConditionalRequest request, WaitQueues.Place place, long began)
        {
            (_owner, _request, _place, _began) = (owner, request, place, began);
            (_replicas, _voters) = owner.Find(request);
            _read = Voters.Encode(request.Read);
        }

        private TimeSpan Left => _request.Timeout - _owner._cluster.Time.GetElapsedTime(_began);

        /// <summary>Whether the prepare phase may be skipped. False while the range moves, because a new replica cannot tell which proposals the old replicas
        /// accepted without it. Also false without voters, as for LOCAL_SERIAL in a data centre without copies.</summary>
        private bool MayUseFastPath =>
            _tried.Count == 0 && _owner._cluster.Maps.For(_request.Keyspace.Name)?.IsMoving(_request.Read.Token) != true
                && _voters.Count > 0 && _owner._proposer.AreAllHealthy(_voters);

        public async Task<ConditionalOutcome> RunAsync()
        {
            var proposer = _owner._proposer;
            if (MayUseFastPath && await TryFastPathAsync() is { } ended)
            {
                return ended;
            }

            for (var attempt = 0; Left > TimeSpan.Zero; attempt++)
            {
                var takesTurn = _place.MustWait;
                if (takesTurn)
                {
                    await _place.WaitAsync(_voters.Nodes, Left);
                }

                // Look up the replicas again, because the range may have moved since the last attempt.
                (_replicas, _voters) = _owner.Find(_request);
                if (proposer.CountAlive(_voters) is var alive && alive < _voters.Majority)
                {
                    var failed = _tried.Count == 0
                        ? _owner.Ended(_replicas, RequestResult.Unavailable, alive)
                        : _owner.Ended(_replicas, RequestResult.Timeout);
                    return failed with { Outcome = failed.Outcome with { Required = _voters.Majority } };
                }

                if (takesTurn && MayUseFastPath && await TryFastPathAsync() is { } inTurn)
                {
                    return inTurn;
                }

                var ballot = proposer.NextBallot();
                var (outcome, tally) = await proposer.PrepareAsync(_voters, ballot, _read, withRows: true, Left);
                switch (outcome)
                {
                    case PromiseOutcome.Behind:
                        await proposer.CommitAsync(_voters, tally.Newest!, Left);
                        break;
                    case PromiseOutcome.HasPending when _tried.Exists(one => one.Proposal.Id == tally.Pending!.Id):
                        if (await proposer.AcceptAsync(_voters, ballot, null, tally.Pending!, Left))
                        {
                            return await CommitEarlierAsync(tally.Pending!);
                        }

                        break;
                    case PromiseOutcome.HasPending:
                        _place.NoteContention();
                        await proposer.FinishAsync(_voters, ballot, tally.Pending!, Left);
                        break;
                    case PromiseOutcome.Clear when await DecideAsync(ballot, tally) is { } decided:
                        return decided;
                    case PromiseOutcome.Refused when tally.HighestRound > ballot.Round:
                        _place.NoteContention();
                        await proposer.PauseAsync(_voters, attempt, tally.ValueBytes);
                        break;
                    default:
                        await proposer.PauseAsync(_voters, attempt, tally.ValueBytes);
                        break;
                }
            }

            var timeout = _owner.Ended(_replicas, RequestResult.Timeout);
            return timeout with { Outcome = timeout.Outcome with { IsFloorAhead = _isFloorAhead } };
        }

        private void NoteRefusal(AcceptRefusal refusal)
        {
            if (refusal == AcceptRefusal.FloorAhead)
            {
                _isFloorAhead = true;
            }
            else
            {
                _place.NoteContention();
            }
        }

        /// <summary>The Paxos fast path: reads one replica, then asks all to accept if their rows match. Null if undecided.</summary>
        private async Task<ConditionalOutcome?> TryFastPathAsync()
        {
            var proposer = _owner._proposer;
            var (outcome, tally) = await proposer.QueryOneReplicaAsync(_voters, _read, Left);
            if (outcome != PromiseOutcome.Clear || RowsOf(tally) is not ({ } rows, var hash, var newest))
            {
                return null;
            }

            ReadOnlyMemory<byte>? decided;
            try
            {
                decided = _request.Decide(rows);
            }
            catch (Exception)
            {
                // The update is invalid for these rows, but one replica may be stale. Let the slow path check against a majority.
                return null;
            }

            if (decided is not { IsEmpty: false } mutation)
            {
                return await TryConfirmNoWriteAsync();
            }

            if (_place.MustWait)
            {
                return null;
            }

            // Use the slow path unless the write is newer than all rows that were read, because replicas would refuse the fast accept.
            if (await StampAsync(mutation, newest, tally) is not { } stamped || NewestTimestamp.OfMutation(stamped.Span).CompareTo(newest) <= 0)
            {
                return null;
            }

            var proposal = await CreateProposalAsync(stamped, rows, tally);
            var expected = new ExpectedRows(hash, _read);
            return await proposer.AcceptAsync(_voters, proposer.NextFastBallot(), expected, proposal, Left, NoteRefusal)
                ? TryCommitAccepted(proposal) ?? await CommitAsync(proposal)
                : null;
        }

        /// <summary>Asks a majority to confirm one replica's result that there is nothing to write. Returns null if it is not confirmed.</summary>
        private async Task<ConditionalOutcome?> TryConfirmNoWriteAsync()
        {
            var (outcome, tally) = await _owner._proposer.PrepareAsync(_voters, Ballot.None, _read, withRows: true, Left);
            if (outcome != PromiseOutcome.Clear || RowsOf(tally).Rows is not { } rows)
            {
                return null;
            }

            var mutation = _request.Decide(rows);
            return mutation is { IsEmpty: false } ? null : _owner.Ended(_replicas, RequestResult.Success) with { IsApplied = mutation is not null, Rows = rows };
        }

        /// <summary>
        /// After a majority has promised: evaluates the condition, then runs the accept and commit phases. Null if the round must be
        /// retried, because a contending write won or replicas did not reply.
        /// </summary>
        private async Task<ConditionalOutcome?> DecideAsync(Ballot ballot, PromiseTally tally)
        {
            var after = tally.Newest?.Stamp ?? 0;
            if (_tried.Count > 0 && _tried[0].Proposal.After != after)
            {
                // After two orders were joined, a replica may know only the other order's successor. So one that knows this proposal wins.
                var fates = _tried.ConvertAll(
                    tried => tally.Granted.Max(one => one.State.HasDecided(tried.Proposal.Id, tried.Proposal.After)));
                if (fates.IndexOf(true) is >= 0 and var decided)
                {
                    // Another proposer has already committed this request's proposal.
                    return await CommitEarlierAsync(_tried[decided].Proposal);
                }

                if (fates.Contains(null))
                {
                    // So many later proposals were committed that the replicas no longer remember the outcome of this request's proposal.
                    return _owner.Ended(_replicas, RequestResult.Timeout);
                }

                _tried.Clear();
            }

            var (rows, _, newest) = RowsOf(tally);
            if (rows is null && tally.Leftover is { } leftover)
            {
                // Abandon the partly accepted proposal explicitly, because replicas that accepted it block reads until they learn its outcome.
                await _owner._proposer.AbandonAsync(_voters, ballot, leftover, Left);
                return null;
            }

            if (rows is null)
            {
                // A quorum read reconciles the replicas, and waits for pending proposals. Like a promise, it has deletion times.
                var read = await _owner._reads.ReadAsync(
                    new ReadRequest(_request.Keyspace, _request.Table, _request.Read, _request.SerialRequirement, Left, WantReport: false) { WithDeletions = true });
                if (!read.Outcome.IsSuccess)
                {
                    return null;
                }

                rows = read.Partitions;
                newest = NewestTimestamp.Later(newest, new ReadResponse(rows, null).Newest());
            }

            if (_request.Decide(rows) is not { } mutation)
            {
                // Another proposer could still commit this request's earlier proposal. Replace it with a no-op before reporting failure.
                return _tried.Count == 0 || await _owner._proposer.AbandonAsync(_voters, ballot, _tried[0].Proposal, Left)
                    ? _owner.Ended(_replicas, RequestResult.Success) with { Rows = rows }
                    : null;
            }

            if (mutation.IsEmpty)
            {
                return _owner.Ended(_replicas, RequestResult.Success) with { IsApplied = true };
            }

            // SERIAL can be met from a region without copies, but a local commit cannot. The write would be applied, and yet time out.
            if (_tried.Count == 0 && _request.Requirement.Scope == RequirementScope.LocalDatacenter
                && new ResponseTally().Unavailability(_replicas, _request.Requirement, _owner._cluster.Liveness.IsAlive) is { } lack)
            {
                return _owner.Ended(_replicas, RequestResult.Unavailable) with { Outcome = lack };
            }

            if (await StampAsync(mutation, newest, tally) is not { } stamped)
            {
                return null;
            }

            var proposal = await CreateProposalAsync(stamped, rows, tally);
            var isDecided = await _owner._proposer.AcceptAsync(_voters, ballot, null, proposal, Left, NoteRefusal);
            return isDecided ? await CommitAsync(proposal) : null;
        }

        private async ValueTask<Proposal> CreateProposalAsync(ReadOnlyMemory<byte> mutation, IReadOnlyList<PartitionRows> rows, PromiseTally tally)
        {
            await (_request.BeforeWrite?.Invoke() ?? Task.CompletedTask);
            var proposal = _owner._proposer.CreateProposal(tally.Newest?.Stamp ?? 0, mutation, _voters);
            _tried.Add((proposal, rows));
            return proposal;
        }

        /// <summary>Sends the fast path's commit without waiting for replies. That is safe because all replicas have accepted, and they block reads until the
        /// commit arrives. Returns null if some replicas are not Paxos participants, and so need the full write.</summary>
        private ConditionalOutcome? TryCommitAccepted(Proposal proposal)
        {
            if (_voters.Others.Length > 0)
            {
                return null;
            }

            var partition = new ArrayBufferWriter<byte>();
            DataKey.WritePartition(_request.Table.StorageId, _request.Read.Token, _request.Read.PartitionKey!.Value.Span, partition);
            _owner._proposer.CommitAccepted(_voters, new AcceptedProposal(proposal.Id, partition.WrittenMemory));
            return _owner.Ended(_replicas, RequestResult.Success) with { IsApplied = true };
        }

        /// <summary>Commits an earlier proposal of this request, after evaluating the condition again on that proposal's original rows. The caller relies on
        /// the most recent evaluation, which may have seen other rows, or even the proposal's own write.</summary>
        private Task<ConditionalOutcome> CommitEarlierAsync(Proposal proposal)
        {
            _request.Decide(_tried.First(one => one.Proposal.Id == proposal.Id).Rows);
            return CommitAsync(_voters.Adopt(proposal));
        }

        /// <summary>The Paxos commit phase: sends the decided proposal as an ordinary write.</summary>
        private async Task<ConditionalOutcome> CommitAsync(Proposal proposal)
        {
            var written = await _owner._writes.WriteAsync(new WriteRequest(
                _request.Keyspace, _request.Table, _request.Read.Token, proposal.Mutation, _request.Requirement,
                Left > TimeSpan.Zero ? Left : TimeSpan.FromMilliseconds(1), WantReport: false)
            {
                Proposal = proposal.ToBytes(),
                IsStampedByClock = _request.Table.Timestamps == TimestampSource.Server,
            });
            return new ConditionalOutcome(written.AsPossiblyApplied.Outcome, IsApplied: written.Outcome.IsSuccess, []);
        }

        /// <summary>
        /// Returns the rows from the promises, their hash, and their newest timestamp. The rows are null if the digests differ, or if a
        /// write at the other serial level is pending.
        /// </summary>
        private static (IReadOnlyList<PartitionRows>? Rows, UInt128 Hash, WriteTimestamp Newest) RowsOf(PromiseTally tally)
        {
            ReadResponse? rows = null;
            UInt128? hash = null;
            var (newest, areUsable) = (WriteTimestamp.None, !tally.HasOtherPending);
            foreach (var (slot, _, reply) in tally.Granted)
            {
                UInt128 own;
                if (slot != tally.SlotOfRows)
                {
                    (own, var stamp) = ReadDigest.Decode(reply.Span);
                    newest = NewestTimestamp.Later(newest, stamp);
                }
                else
                {
                    rows = ReadReply.Decode(reply);
                    own = ReadDigest.HashOf(ReadReply.ResponseOf(reply.Span));
                    newest = NewestTimestamp.Later(newest, rows.Value.Newest());
                }

                areUsable &= (hash ??= own) == own;
            }

            return rows is { StoppedAfter: not null } ? throw new TooMuchToCompareException() : (areUsable ? rows?.Partitions : null, hash ?? 0, newest);
        }

        /// <summary>
        /// Gives the mutation a timestamp above everything that it overwrites, including deletions. Otherwise an earlier write from a fast
        /// clock would hide it.
        /// </summary>
        /// <param name="newest">The newest timestamp in the rows that were read.</param>
        /// <returns>Null if the overwritten rows cannot be read.</returns>
        private async ValueTask<ReadOnlyMemory<byte>?> StampAsync(ReadOnlyMemory<byte> mutation, WriteTimestamp newest, PromiseTally tally)
        {
            if (_request.KeepsTimestamps)
            {
                return mutation.ToArray();
            }

            var write = new WriteRequest(_request.Keyspace, _request.Table, _request.Read.Token, mutation, _request.SerialRequirement, Left, WantReport: false);
            var bound = NewestTimestamp.Later(newest, new WriteTimestamp(tally.Written));
            var isFarAhead = _owner._stored.IsFarAhead(bound, _request.Table.Options.Timestamps == TimestampSource.Server);
            if ((isFarAhead ? await _owner._stored.NewestUnderAsync(write, bound) : bound) is not { } overwritten)
            {
                return null;
            }

            var stamped = new ArrayBufferWriter<byte>(mutation.Length + 64);
            var gap = _request.TimestampGap;
            var least = new WriteTimestamp(Math.Min(overwritten.Next().Microseconds, long.MaxValue - gap) + gap);
            MutationShift.Write(mutation.Span, NewestTimestamp.Later(Now(), least), _request.Table.Lists, stamped);
            return stamped.WrittenMemory;
        }

        /// <summary>
        /// The node's time, or the client's if that is a little behind, so that the client's next plain write is later. It stays above the
        /// deletions that some replicas may have swept, which the rows that were read do not show.
        /// </summary>
        private WriteTimestamp Now()
        {
            var now = _owner._cluster.Time.Microseconds();
            var earliest = now - (long)(DeletionRules.GraceMin / 2).TotalMicroseconds;
            return new(_request.ClientTimestamp is { } client && client >= earliest ? Math.Min(client, now) : now);
        }
    }
}
