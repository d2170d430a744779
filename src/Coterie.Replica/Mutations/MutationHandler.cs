using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Outliers;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Mutations;

/// <summary>
/// Applies mutations from coordinators (hot path: no allocation once its pool is warm). Each is fully validated first, because an
/// undecodable merge operand would stop compaction for good. Mutations that could resurrect deleted data are refused. Ok is sent only when
/// the write is durable.
/// </summary>
public sealed class MutationHandler : IRequestHandler
{
    private readonly IStorageWriter _writer;
    private readonly LiveTables _tables;
    private readonly HorizonIndex _horizons;
    private readonly ClockStamps _stamps;
    private readonly ReplicaCounters _counters;
    private readonly ILogger _logger;
    private readonly BoundedPool<PendingMutation> _pool;
    private readonly PartitionOutliers _outliers;

    public MutationHandler(ReplicaContext replica, IStorageWriter writer, ClockStamps stamps, ILogger<MutationHandler> logger)
    {
        (_tables, _horizons, _outliers, _counters, _) = replica;
        _writer = writer;
        _stamps = stamps;
        _logger = logger;
        _pool = new BoundedPool<PendingMutation>(Limits.ReplicaPooledMax, () => new PendingMutation(this));
    }

    /// <summary>Scratch space for the keys of all mutations, so that it stays in the processor's cache. Only for the writer loop.</summary>
    internal PooledBuffer KeyBuffer { get; } = new();

    public void Handle(in Request request)
    {
        if (!IsValid(request, out var body))
        {
            _counters.Malformed.Increment();
            request.Reply.Send(ReplyStatus.Failed, []);
        }
        else if (request.Verb == Verb.MutateStamped && !_stamps.AreKnown)
        {
            // A node whose store is lost or old briefly does not know the timestamp ceilings. A hint delivers the write later.
            _counters.Overloaded.Increment();
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
        else
        {
            var mutation = new MutationReader(body);
            var origin = OriginOf(request, mutation.Created);
            if (Refusal(mutation, origin) is { } refusal)
            {
                request.Reply.Send(refusal, StaleWrite.Body(refusal == ReplyStatus.Stale && _horizons.IsFloorAhead(mutation.Table)));
            }
            else
            {
                if (request.Verb == Verb.Replay)
                {
                    _counters.Replays.Increment();
                }

                _outliers.Requests.Observe(mutation.Table, mutation.Token, mutation.PartitionKey);
                Enqueue(body, request.Reply, origin, request.Verb == Verb.MutateStamped ? _stamps : null);
            }
        }
    }

    /// <summary>Returns the status with which to refuse a mutation, and counts the refusal; null if it may be applied.</summary>
    internal ReplyStatus? Refusal(in MutationReader mutation, in RowOrigin origin)
    {
        var table = _tables.StatusOf(mutation.Table);
        var verdict = WriteRule.Decide(origin, table, _horizons.BoundsOf(mutation.Table, mutation.Token), _horizons.Now);
        if (verdict == WriteVerdict.Allowed)
        {
            return null;
        }

        // A hint is discarded if it is stale. If it is deferred, its sender keeps it and tries again.
        var (counter, status) = verdict switch
        {
            WriteVerdict.NoTable => (_counters.Stale, ReplyStatus.Stale),
            WriteVerdict.Moved => (_counters.Stale, ReplyStatus.Moved),
            WriteVerdict.Deferred or WriteVerdict.Lost when origin.Kind == OriginKind.Replay =>
                (_counters.Overloaded, ReplyStatus.Incomplete),
            WriteVerdict.Lost => (_counters.MutationsFailed, ReplyStatus.Failed),
            WriteVerdict.Deferred => (_counters.Overloaded, ReplyStatus.Overloaded),
            WriteVerdict.OutdatedRepair => (_counters.RepairsRefused, ReplyStatus.Stale),
            _ => (_counters.MutationsTooOld, ReplyStatus.Stale),
        };
        counter.Increment();
        return status;
    }

    /// <param name="refusal">The refusal decided on the writer loop; null if the mutation was added to the batch.</param>
    /// <param name="newerStamp">A newer timestamp to report in the reply (<see cref="StampedWrites"/>), or null.</param>
    internal void Completed(PendingMutation mutation, ReplyTo reply, WriteResult result, ReplyStatus? refusal, WriteTimestamp? newerStamp)
    {
        _pool.Return(mutation);
        if (refusal is { } status)
        {
            reply.Send(status, []);
        }
        else if (result == WriteResult.Durable)
        {
            _counters.MutationsApplied.Increment();
            Acknowledge(reply, newerStamp);
        }
        else
        {
            _counters.MutationsFailed.Increment();
            reply.Send(ReplyStatus.Failed, []);
        }
    }

    private static RowOrigin OriginOf(in Request request, CreationTime created) => request.Verb switch
    {
        Verb.Replay => RowOrigin.Replay(created, request.Epoch),
        Verb.ReadRepair => RowOrigin.ReadRepair(ReadReply.HorizonOf(request.Body), request.Epoch),
        _ => RowOrigin.Write(created, request.Epoch),
    };

    private static void Acknowledge(ReplyTo reply, WriteTimestamp? newerStamp)
    {
        Span<byte> body = stackalloc byte[sizeof(long)];
        if (newerStamp is { } newer)
        {
            StampedWrites.WriteNewer(body, newer);
        }

        reply.Send(ReplyStatus.Ok, newerStamp is null ? [] : body);
    }

    private void Enqueue(ReadOnlySpan<byte> body, ReplyTo reply, in RowOrigin origin, ClockStamps? stamps)
    {
        var pending = _pool.Rent();
        pending.Begin(body, reply, origin, stamps);
        if (!_writer.TryEnqueue(pending))
        {
            pending.Cancel();
            _pool.Return(pending);
            _counters.Overloaded.Increment();
            reply.Send(ReplyStatus.Overloaded, []);
        }
    }

    private bool IsValid(in Request request, out ReadOnlySpan<byte> body)
    {
        body = request.Body;
        try
        {
            if (request.Verb == Verb.ReadRepair)
            {
                ReadReply.HorizonOf(body);
                body = body[ReadReply.HorizonBytes..];
            }

            MutationReader.Validate(body);
            return true;
        }
        catch (MalformedDataException exception)
        {
            ReplicaLog.Malformed(_logger, "mutation", request.From, exception.Message);
            return false;
        }
    }
}
