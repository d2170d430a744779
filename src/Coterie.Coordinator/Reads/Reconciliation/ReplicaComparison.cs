using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads.Rounds;
using Coterie.Coordinator.Reads.Rows;
using Coterie.Model.Reads;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Reads.Reconciliation;

/// <summary>Fetches full rows from replicas whose digests differed, and merges them.</summary>
/// <remarks>
/// Invariant: the result merges exactly one state of each replica, so it contains a batch either entirely or not at all. An attempt that
/// does not give the answer is therefore discarded, and the next starts from the beginning. See docs/decisions/0036-read-isolation.md.
/// </remarks>
internal sealed class ReplicaComparison(ReadRoundSender rounds, ILogger logger, ReplicaSet replicas, ReadContext context, ReadMode mode)
{
    private const int LimitGrowth = 16;

    /// <summary>
    /// The highest value to which a short read's row limit is raised. A read that is still short at this limit is not repeated;
    /// the caller continues it instead.
    /// </summary>
    private const int RaisedLimitMax = 2_000;

    private const int FailedAttemptsMax = 8;

    /// <summary>
    /// The base timeout for reading disputed rows again. It doubles with each failed attempt, and twice the duration of
    /// the first round is added to it.
    /// </summary>
    private static readonly TimeSpan DisputeTimeout = TimeSpan.FromMilliseconds(100);

    private int _failedAttempts;

    /// <param name="known">The replicas to prefer, with any rows that they have sent already.</param>
    public async Task<ComparedRows> RunAsync(ReadCommand command, IReadOnlyList<Participant>? known)
    {
        var asked = command;
        known = command.OmitsRows ? WithoutRows(known) : known;
        while (true)
        {
            var (compared, replies) = await AttemptAsync(asked, known);
            if (replies is null)
            {
                return compared;
            }

            if (compared.Rows is null)
            {
                known = null;
                if (++_failedAttempts == FailedAttemptsMax)
                {
                    return Failed(compared.Outcome);
                }
            }
            else if (IsShort(compared.Rows, command) && WithHigherLimits(asked, replies) is { } wider)
            {
                rounds.Counters.ShortReads.Increment();
                (asked, known) = (wider, WithoutRows(compared.Participants));
            }
            else
            {
                return compared;
            }
        }
    }

    private static List<Participant>? WithoutRows(IReadOnlyList<Participant>? participants) =>
        participants?.Select(static one => one with { Rows = null }).ToList();

    private static ComparedRows Failed(RequestOutcome outcome) =>
        new(outcome with { Result = RequestResult.Failure, Failed = 1 }, [], null);

    /// <summary>Whether the merged rows end inside a partition, before the command has the rows that it wants.</summary>
    private static bool IsShort(ReconciledRows rows, ReadCommand command)
    {
        if (rows.StoppedAfter is not { EntryKey.IsEmpty: false })
        {
            return false;
        }

        var answer = new RowAccumulator(command);
        answer.Add(rows.Partitions);
        return !answer.IsFull;
    }

    /// <summary>Raises the limits that replicas have reached. Returns null if there is none to raise.</summary>
    private static ReadCommand? WithHigherLimits(ReadCommand asked, Reconciler replies)
    {
        var limit = replies.ReachedLimit ? Raised(asked.Limit) : asked.Limit;
        var partitionLimit = replies.ReachedPartitionLimit ? Raised(asked.PartitionLimit) : asked.PartitionLimit;
        return limit > asked.Limit || partitionLimit > asked.PartitionLimit ? asked.WithLimits(limit, partitionLimit) : null;

        static int Raised(int limit) => limit < RaisedLimitMax ? Math.Min(limit * LimitGrowth, RaisedLimitMax) : limit;
    }

    /// <returns>
    /// The result, and the replies of the first round. The replies are null after a failure that another attempt would not fix.
    /// </returns>
    private async Task<(ComparedRows Compared, Reconciler? Replies)> AttemptAsync(ReadCommand asked, IReadOnlyList<Participant>? known)
    {
        var attempt = context with { Snapshot = asked.OmitsRows ? rounds.Cluster.Ids.NextGuid() : null };
        var started = rounds.Time.GetTimestamp();
        var round = await rounds.AskAsync(asked, replicas, attempt, mode, known);
        try
        {
            // A background repair makes do with the replicas that have answered.
            var hasEnough = mode == ReadMode.RowsOfAll ? round.Participants?.Count > 1 : round.Verdict == ReadVerdict.Complete;
            if (!hasEnough)
            {
                return (new ComparedRows(round.Outcome, [], null), null);
            }

            var participants = round.Participants!;
            var replies = Reconciler.Of(asked, [.. participants.Select(static one => one.Rows!)]);
            var rows = replies.Reconcile();
            if (asked.OmitsRows)
            {
                NodeId[] nodes = [.. participants.Select(one => replicas.Nodes[one.Slot])];
                var timeout = (DisputeTimeout * (1 << _failedAttempts)) + (2 * rounds.Time.GetElapsedTime(started));
                rows = await new DisputedRows(rounds, asked, nodes, attempt, timeout).ResolveAsync(rows);
            }

            return (new ComparedRows(round.Outcome, participants, rows), replies);
        }
        catch (MalformedDataException exception)
        {
            rounds.Counters.MalformedReplies.Increment();
            CoordinatorLog.MalformedRows(logger, asked.Table, exception.Message);
            return (Failed(round.Outcome), null);
        }
        finally
        {
            if (attempt.Snapshot is { } snapshot)
            {
                Release(snapshot);
            }
        }
    }

    /// <summary>Tells all live replicas to release the read's snapshot, since any of them may have been asked speculatively.</summary>
    private void Release(Guid snapshot)
    {
        var body = snapshot.ToByteArray(bigEndian: true);
        foreach (var node in replicas.Nodes)
        {
            if (rounds.Liveness.IsAlive(node))
            {
                rounds.Messenger.Send(node, Verb.ReadRelease, body, context.Timeout, NoReply.Instance, 0);
            }
        }
    }
}

/// <param name="Rows">The merge of the participants' rows; null if the comparison failed.</param>
internal readonly record struct ComparedRows(RequestOutcome Outcome, IReadOnlyList<Participant> Participants, ReconciledRows? Rows);
