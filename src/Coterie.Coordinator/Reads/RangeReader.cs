using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads.Reconciliation;
using Coterie.Coordinator.Reads.Repair;
using Coterie.Coordinator.Reads.Rounds;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Reads;

/// <summary>
/// Reads one partition or token range from one replica set. On a digest mismatch it fetches full rows, merges them, and repairs as the
/// table's <see cref="ReadRepair"/> says. If the replicas stop early, the caller continues the read.
/// </summary>
internal sealed class RangeReader(ReadRoundSender rounds, BackgroundRepairs background, ILogger logger)
{
    public async Task<RangeResult> ReadAsync(ReadCommand command, ReplicaSet replicas, ReadContext context) =>
        await FinishAsync(await AskAsync(command, replicas, context), command, replicas, context);

    /// <summary>The first round of a read: data from one replica, compared with digests from others.</summary>
    public ValueTask<ReadRoundResult> AskAsync(ReadCommand command, ReplicaSet replicas, in ReadContext context) =>
        rounds.AskAsync(command, replicas, context, context.Table.Options.ReadRepair == ReadRepair.Async ? ReadMode.DigestsOfAll : ReadMode.Digests);

    /// <summary>Completes a read after its first round: decodes the data, or resolves a digest mismatch.</summary>
    public async Task<RangeResult> FinishAsync(ReadRoundResult round, ReadCommand command, ReplicaSet replicas, ReadContext context) => round.Verdict switch
    {
        ReadVerdict.Complete => Decode(round, context),
        ReadVerdict.DigestMismatch => await CompareAsync(command, replicas, context, round.Participants!, again: false),
        _ => RangeResult.Failed(round.Outcome),
    };

    /// <summary>Background read repair: compares all live replicas and repairs the stale ones.</summary>
    public async Task RepairAsync(ReadCommand command, ReplicaSet replicas, ReadContext context)
    {
        var fresh = context with { Deadline = rounds.DeadlineAfter(context.Timeout), Report = null };
        var comparison = new ReplicaComparison(rounds, logger, replicas, fresh, ReadMode.RowsOfAll);
        var (_, participants, rows) = await comparison.RunAsync(command, known: null);
        if (rows is { NeedsRepair: true })
        {
            await new RepairOperation(rounds, command, replicas, fresh, rows, SlotsOf(participants)).RunAsync();
        }
    }

    /// <summary>Decodes the data of a round whose digests matched.</summary>
    public RangeResult Decode(in ReadRoundResult round, in ReadContext context)
    {
        try
        {
            var response = ReadReply.Decode(round.Data);
            return new RangeResult(round.Outcome, response.Partitions, response.StoppedAfter, Reconciled: false);
        }
        catch (MalformedDataException exception)
        {
            return RangeResult.Failed(Malformed(round.Outcome, context, exception));
        }
    }

    /// <param name="again">
    /// Whether this is the retry after a replica refused a repair because it had swept since the read. One retry is enough: sweeps are
    /// minutes apart.
    /// </param>
    private async Task<RangeResult> CompareAsync(ReadCommand command, ReplicaSet replicas, ReadContext context, IReadOnlyList<Participant>? digested, bool again)
    {
        if (!again)
        {
            rounds.Counters.DigestMismatches.Increment();
        }

        var comparison = new ReplicaComparison(rounds, logger, replicas, context, ReadMode.Rows);
        var (outcome, participants, rows) = await comparison.RunAsync(command, digested);
        if (rows is null)
        {
            return RangeResult.Failed(outcome);
        }

        var slots = SlotsOf(participants);
        switch (context.Table.Options.ReadRepair)
        {
            case ReadRepair.Blocking when rows.NeedsRepair:
                var repair = new RepairOperation(rounds, command, replicas, context, rows, slots);
                outcome = await repair.RunAsync();
                if (!outcome.IsSuccess && repair.WasRefused)
                {
                    if (again)
                    {
                        return RangeResult.Failed(outcome) with { WasRefused = true };
                    }

                    PushHorizon(command, participants, replicas, context, rows);
                    return await CompareAsync(command, replicas, context, digested: null, again: true);
                }

                break;
            case ReadRepair.Async:
                MarkStale(rows, replicas, slots, context, repaired: true);
                background.Start(command, replicas, context);
                break;
            default:
                MarkStale(rows, replicas, slots, context, repaired: false);
                break;
        }

        return outcome.IsSuccess ? new RangeResult(outcome, rows.Partitions, rows.StoppedAfter, Reconciled: true) : RangeResult.Failed(outcome);
    }

    /// <summary>Sends the latest horizon of any participating replica to all of them before they are read again. Otherwise repairs with rows read under an
    /// older horizon would be refused until the lagging replica's next exchange. A connection preserves order, so the horizon arrives before the
    /// read.</summary>
    private void PushHorizon(ReadCommand command, IReadOnlyList<Participant> participants, ReplicaSet replicas, in ReadContext context, ReconciledRows rows)
    {
        var latest = participants.Select(static one => ReadReply.HorizonOf(one.Rows)).Max();
        if (rows.AnyTokenToRepair is not { } token)
        {
            return;
        }

        var body = new System.Buffers.ArrayBufferWriter<byte>();
        new HorizonNotice(command.Table, token, latest).Write(body);
        foreach (var one in participants)
        {
            rounds.Messenger.Send(
                replicas.Nodes[one.Slot], Verb.HorizonLearn, body.WrittenSpan, context.Timeout, NoReply.Instance, one.Slot, context.Placed);
        }
    }

    private static int[] SlotsOf(IReadOnlyList<Participant> participants)
    {
        var slots = new int[participants.Count];
        for (var i = 0; i < slots.Length; i++)
        {
            slots[i] = participants[i].Slot;
        }

        return slots;
    }

    private static void MarkStale(ReconciledRows rows, ReplicaSet replicas, int[] slots, in ReadContext context, bool repaired)
    {
        for (var i = 0; i < slots.Length; i++)
        {
            if (rows.Missing[i].Count > 0)
            {
                context.Report?.Stale(replicas.Nodes[slots[i]], repaired);
            }
        }
    }

    private RequestOutcome Malformed(RequestOutcome outcome, in ReadContext context, MalformedDataException exception)
    {
        rounds.Counters.MalformedReplies.Increment();
        CoordinatorLog.MalformedRows(logger, context.Table.StorageId, exception.Message);
        return outcome with { Result = RequestResult.Failure, Failed = 1 };
    }
}
