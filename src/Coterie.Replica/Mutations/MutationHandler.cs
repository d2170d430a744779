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
    /// <summary>Stands in for the epoch of a replayed mutation.</summary>
    private static readonly Epoch Replayed = new(long.MaxValue);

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
            // A node that started without its store briefly does not know the timestamp ceiling. A hint delivers the write later.
            _counters.Overloaded.Increment();
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
        else
        {
            CreationTime? repairedFrom = request.Verb == Verb.ReadRepair ? ReadReply.HorizonOf(request.Body) : null;
            var mutation = new MutationReader(body);
            if (Refusal(mutation, repairedFrom, PlacedBy(request)) is { } refusal)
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
                Enqueue(body, request.Reply, repairedFrom, request.Verb == Verb.MutateStamped ? _stamps : null, PlacedBy(request));
            }
        }
    }

    /// <summary>Returns the status with which to refuse a mutation, and counts the refusal; null if it may be applied.</summary>
    /// <param name="repairedFrom">The horizon of a read repair's source; null for any other mutation.</param>
    /// <param name="placed">The epoch by which the coordinator chose the replicas.</param>
    internal ReplyStatus? Refusal(in MutationReader mutation, CreationTime? repairedFrom, Epoch placed)
    {
        // Accept a replayed write for a dropped table that can still be restored, since the write may have been acknowledged before the drop.
        if (!(placed == Replayed ? _tables.Keeps(mutation.Table) : _tables.Contains(mutation.Table)))
        {
            _counters.Stale.Increment();
            return ReplyStatus.Stale;
        }

        if (placed < _tables.LeastPlaced || !_horizons.Keeps(mutation.Table, mutation.Token))
        {
            _counters.Stale.Increment();
            return ReplyStatus.Moved;
        }

        if (repairedFrom is { } horizon)
        {
            // The age of a read repair's rows is unknown, so check the horizon under which they were read.
            if (_horizons.RefusesReadRepair(mutation.Table, mutation.Token, horizon))
            {
                _counters.RepairsRefused.Increment();
                return ReplyStatus.Stale;
            }
        }
        else if (placed == Replayed && _horizons.HasExpired(mutation.Table, mutation.Created))
        {
            // It can bring nothing back, and a part of a logged batch must still get its record in the table's feed.
            return null;
        }
        else if (_horizons.DefersMutation(mutation.Table, mutation.Token, mutation.Created))
        {
            // The sender keeps its hint or logged batch, and tries again.
            _counters.Overloaded.Increment();
            return placed == Replayed ? ReplyStatus.Incomplete : ReplyStatus.Overloaded;
        }
        else if (_horizons.RefusesMutation(mutation.Table, mutation.Token, mutation.Created))
        {
            // The mutation is too old ever to be applied, so a hint for it is discarded.
            _counters.MutationsTooOld.Increment();
            return ReplyStatus.Stale;
        }

        return null;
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

    /// <summary>The epoch by which the request was routed. A hint is for this replica only, so its routing is not checked.</summary>
    private static Epoch PlacedBy(in Request request) => request.Verb == Verb.Replay ? Replayed : request.Epoch;

    private static void Acknowledge(ReplyTo reply, WriteTimestamp? newerStamp)
    {
        Span<byte> body = stackalloc byte[sizeof(long)];
        if (newerStamp is { } newer)
        {
            StampedWrites.WriteNewer(body, newer);
        }

        reply.Send(ReplyStatus.Ok, newerStamp is null ? [] : body);
    }

    private void Enqueue(ReadOnlySpan<byte> body, ReplyTo reply, CreationTime? repairedFrom, ClockStamps? stamps, Epoch placed)
    {
        var pending = _pool.Rent();
        pending.Begin(body, reply, repairedFrom, stamps, placed);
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
