using Coterie.Cluster.Ring;
using Coterie.Cluster.Staleness;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Wire;
using Coterie.Replica.Damage;
using Coterie.Replica.Deletes;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>Begins and ends anti-entropy exchanges on this replica, and persists the state that makes sweeping tombstones safe.</summary>
public sealed class ExchangeHandler(
    Horizons horizons, Sweeps sweeps, LiveTables tables, TableMarksHandler marks, MerkleCounters counters, ILogger<ExchangeHandler> logger)
    : IRequestHandler
{
    /// <summary>The rows that cannot be read, and that exchanges leave out.</summary>
    public UnreadableLosses? Unreadable { get; init; }

    public void Handle(in Request request)
    {
        try
        {
            var exchange = ExchangeRequest.Read(request.Body);
            if (!tables.Keeps(exchange.Table))
            {
                request.Reply.Send(ReplyStatus.Stale, []);
                return;
            }

            _ = AnswerAsync(request.From, request.Verb, exchange, request.Epoch, request.Reply);
        }
        catch (MalformedDataException exception)
        {
            counters.Malformed.Increment();
            ReplicaLog.Malformed(logger, "request about an exchange", request.From, exception.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
        }
    }

    private async Task AnswerAsync(NodeId from, Verb verb, ExchangeRequest exchange, Epoch epoch, ReplyTo reply)
    {
        var (status, body) = (ReplyStatus.Failed, Array.Empty<byte>());
        try
        {
            if (GroupOf(exchange) is not { } group)
            {
                reply.Send(ReplyStatus.Moved, []);
                return;
            }

            switch (verb)
            {
                case Verb.TreeBegin:
                    body = await BeginAsync(exchange, group, epoch, isDriver: from == horizons.Self);
                    status = ReplyStatus.Ok;
                    break;
                case Verb.TreeBarrier:
                    body = MayHaveLeftRowsOut(exchange, group, isDriver: from == horizons.Self) ? [1] : [];
                    await horizons.Exchanges.BarrierAsync();
                    status = ReplyStatus.Ok;
                    break;
                default:
                    var counts = await horizons.Exchanges.EndAsync(
                        exchange.Table, group, exchange.Peer, exchange.Begun, exchange.IsEarly, isDriver: from == horizons.Self,
                        exchange.PeerMark);
                    status = counts ? ReplyStatus.Ok : ReplyStatus.Failed;
                    break;
            }
        }
        catch (MalformedDataException exception)
        {
            counters.Malformed.Increment();
            ReplicaLog.Malformed(logger, "request about an exchange", from, exception.Message);
        }
        catch (ExchangeRefusedException refusal)
        {
            ReplicaLog.ExchangeRefused(logger, exchange.Table, exchange.Peer, refusal.Message);
        }
        catch (Exception exception)
        {
            // This task is not awaited, so reply with a failure whatever the cause.
            ReplicaLog.TreeNotAnswered(logger, verb, exception);
        }

        reply.Send(status, body);
    }

    private async Task<byte[]> BeginAsync(ExchangeRequest exchange, ReplicaGroup group, Epoch epoch, bool isDriver)
    {
        var asked = horizons.Exchanges.Receipts.Now;
        var state = await horizons.Exchanges.BeginAsync(
            exchange.Table, group, exchange.Peer, exchange.Begun, exchange.Cuts, exchange.Horizon, epoch, exchange.IsEarly,
            exchange.PeerDoubts, isDriver);
        var isSwept = await sweeps.IsSweptAsync(exchange.Table, group, state.Deletes.Horizon, state.ResetAt);
        var (isDamaged, isOnlyCopy) = (Unreadable?.Affect(exchange.Table, group) == true, group.Present is [var only] && only == horizons.Self);

        // Rows may be left out of a move if the peer can be told to get them from the other replicas, or their loss is accepted.
        var isTold = isDamaged && !isOnlyCopy && tables.FormatLevel >= RangeLoss.Since;
        var isTooSoon = horizons.Exchanges.IsTooSoon(exchange.Table, group, exchange.Peer, isDriver)
            || (isDamaged && !isTold && group.Receiving.Contains(exchange.Peer)
                && (!isOnlyCopy || Unreadable!.HoldBack(exchange.Table, group)));
        var doubts = state.DoubtsOf(horizons.Self) | (isTold ? CopyDoubts.Damaged : CopyDoubts.None)
            | (horizons.Exchanges.IsStandIn() ? CopyDoubts.StandIn : CopyDoubts.None);

        // A copy that has lost writes would pass on none of them, and get them back later.
        var isWhole = !state.Deletes.IsIncomplete && !isDamaged && doubts == CopyDoubts.None && tables.FormatLevel >= Receipts.Since;
        return new ExchangeReply(isSwept, state.Deletes.IsIncomplete, isTooSoon, state.Deletes.Cuts, state.Deletes.Horizon)
        {
            Doubts = doubts,
            Mark = isWhole ? await marks.MarkAfterProposalsAsync(exchange.Table, group, asked.Timestamp, epoch) : null,
        }.ToBytes();
    }

    /// <summary>Whether this node has restarted or found damage since the exchange began, which withdraws its mark.</summary>
    private bool MayHaveLeftRowsOut(ExchangeRequest exchange, ReplicaGroup group, bool isDriver) =>
        !horizons.Exchanges.HasBegun(exchange.Table, group, exchange.Peer, exchange.Begun, isDriver)
        || Unreadable?.Affect(exchange.Table, group) == true;

    /// <summary>Finds the exchange's replica group. Null if a range move has changed the group, or this node does not accept its data yet.</summary>
    private ReplicaGroup? GroupOf(ExchangeRequest exchange) => horizons.Index.GroupOf(exchange.Table, exchange.Group);
}
