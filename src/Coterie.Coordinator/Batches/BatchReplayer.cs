using Coterie.Cluster;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Batches;

/// <summary>
/// Replays the logged batches that this node has stored for longer than a write may take. It sends each mutation unchanged to all its
/// replicas, stores hints for those that do not reply, and then has all holders delete the batch.
/// </summary>
/// <remarks>
/// Mutations are idempotent, so two nodes may replay a batch at once, or replay a finished one. A leaving node hands another member the
/// batches that it cannot finish, and before it is removed, all that remain.
/// </remarks>
/// <param name="writeTimeout">A batch that has been stored for twice this long counts as interrupted.</param>
/// <param name="held">Returns the number of batches that this node stores.</param>
public sealed class BatchReplayer(
    ClusterContext cluster, HintStore hints, TimeSpan writeTimeout, Func<int> held, ILogger<BatchReplayer> logger) : BackgroundLoop
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The age at which a batch that all replicas refuse is dropped. By default no tombstone is kept longer than this, so replicas may refuse such old
    /// mutations permanently. Temporary causes of refusal, such as a full disk, end sooner.</summary>
    private static readonly TimeSpan GiveUpAge = TimeSpan.FromDays(10);

    // The maximum number of one batch's mutations in flight.
    private const int MutationsAtATime = 16;

    private readonly TimeSpan _age = writeTimeout * 2;
    private readonly TableIndex _tables = new TableIndex(cluster.Metadata, alsoDropped: true);

    /// <summary>Hands a chunk of batches to other members, whatever their age.</summary>
    internal async Task<HandoverStep> HandOverNextAsync()
    {
        if (await ReadAsync(TimeSpan.Zero) is not { } kept)
        {
            return HandoverStep.Failed;
        }

        foreach (var batch in kept)
        {
            if (!await TryHandOverAsync(batch))
            {
                return HandoverStep.Failed;
            }
        }

        // A chunk is also empty if all its batches were unreadable.
        return held() == 0 ? HandoverStep.NoneLeft : kept.Count > 0 ? HandoverStep.Advanced : HandoverStep.Failed;
    }

    protected override async Task RunAsync()
    {
        while (!Stopping.IsCancellationRequested)
        {
            // Pause only when a chunk brings no progress, so that a backlog is replayed as fast as the replicas accept it.
            if (cluster.Gate.IsClosed || !await FinishDueAsync())
            {
                await WaitAsync(cluster.Time.UntilNext(CheckInterval));
            }
        }
    }

    /// <summary>Replays one chunk of the batches that are due. Returns whether any of them was finished.</summary>
    private async Task<bool> FinishDueAsync()
    {
        var hasFinishedAny = false;
        foreach (var batch in await ReadAsync(_age) ?? [])
        {
            if (!Stopping.IsCancellationRequested)
            {
                hasFinishedAny |= await TryFinishAsync(batch);
            }
        }

        return hasFinishedAny;
    }

    /// <summary>Reads a chunk of batches that are at least this old, and drops damaged ones. Null if the store read fails.</summary>
    private async Task<List<BatchRecord>?> ReadAsync(TimeSpan keptFor)
    {
        var age = new byte[4];
        System.Buffers.Binary.BinaryPrimitives.WriteUInt32BigEndian(age, (uint)Math.Min(uint.MaxValue, keptFor.TotalMilliseconds));
        var (_, status, body) = await cluster.Messenger.AskAsync(cluster.Self, Verb.BatchRead, age, ReplyTimeout, CancellationToken.None);
        return status == ReplyStatus.Ok ? [.. HintChunk.Read(body).Hints.Select(stored => ReadOrDrop(stored.Record)).OfType<BatchRecord>()] : null;
    }

    private BatchRecord? ReadOrDrop(ReadOnlyMemory<byte> stored)
    {
        try
        {
            return BatchRecord.Read(stored);
        }
        catch (MalformedDataException exception)
        {
            CoordinatorLog.BatchDamaged(logger, exception.Message);
            hints.Counters.BatchesDropped.Increment();
            if (stored.Length >= 17)
            {
                Forget(BatchRecord.IdOf(stored.Span), [cluster.Self]);
            }

            return null;
        }
    }

    private async Task<bool> TryFinishAsync(BatchRecord batch)
    {
        var end = await ReplayAllAsync(batch);
        if (cluster.Gate.IsClosed)
        {
            // The replay's hints may be too late for the handover, so the batch must not be deleted. It is handed over itself.
            return false;
        }

        if (end.IsOver)
        {
            Count(batch, end);
            Forget(batch.Id, batch.Holders.Contains(cluster.Self) ? batch.Holders : [.. batch.Holders, cluster.Self]);
        }
        else if (cluster.IsLeaving)
        {
            await TryHandOverAsync(batch);
        }

        return end.IsOver;
    }

    /// <summary>Moves the batch to another member, preferably one without a copy. Returns false if this node still holds it.</summary>
    private async Task<bool> TryHandOverAsync(BatchRecord batch)
    {
        foreach (var heir in BatchHolders.Heirs(cluster.Metadata.Current, cluster.Self, cluster.Liveness.IsAlive, batch.Holders))
        {
            var given = BatchHolders.HandedOver(batch, cluster.Self, heir).ToBytes();
            var timeout = ReplyTimeout + TransferTime.OnNarrowLink(given.Length);
            if ((await cluster.Messenger.AskAsync(heir, Verb.BatchStore, given, timeout, CancellationToken.None)).Status == ReplyStatus.Ok)
            {
                return (await cluster.Messenger.AskAsync(
                    cluster.Self, Verb.BatchForget, batch.Id.ToByteArray(bigEndian: true), ReplyTimeout, CancellationToken.None))
                    .Status == ReplyStatus.Ok;
            }
        }

        return false;
    }

    private void Count(BatchRecord batch, in BatchReplayOutcome end)
    {
        if (end.IsHopeless)
        {
            CoordinatorLog.BatchGivenUp(logger, batch.Id, batch.Mutations.Count);
            hints.Counters.BatchesDropped.Increment();
        }
        else if (end.TooLate > 0)
        {
            CoordinatorLog.BatchTooLate(logger, batch.Id, end.TooLate, batch.Mutations.Count);
            hints.Counters.BatchesTooLate.Increment();
        }
        else
        {
            CoordinatorLog.BatchReplayed(logger, batch.Id, batch.Mutations.Count);
            hints.Counters.BatchesReplayed.Increment();
        }
    }

    private async Task<BatchReplayOutcome> ReplayAllAsync(BatchRecord batch)
    {
        var all = BatchReplayOutcome.Empty;
        for (var first = 0; first < batch.Mutations.Count; first += MutationsAtATime)
        {
            var under = new List<Task<BatchReplayOutcome>>();
            for (var i = first; i < Math.Min(batch.Mutations.Count, first + MutationsAtATime); i++)
            {
                under.Add(ReplayAsync(batch.Mutations[i]));
            }

            foreach (var one in under)
            {
                all = all.And(await one);
            }
        }

        return all;
    }

    private async Task<BatchReplayOutcome> ReplayAsync(ReadOnlyMemory<byte> mutation)
    {
        var (keyspace, token, formed) = HeadOf(mutation.Span);
        if (keyspace is null)
        {
            return BatchReplayOutcome.Empty;
        }

        var placed = cluster.Maps.Metadata.Epoch;
        var replicas = cluster.Maps.For(keyspace)?.LookupForWrite(token) ?? ReplicaSet.Empty;
        var mayBeDeferred = MayBeDeferred(new MutationReader(mutation.Span).Table);
        var under = new Task<ReplicaReplayResult>[replicas.Count];
        for (var slot = 0; slot < under.Length; slot++)
        {
            under[slot] = ReplayToAsync(replicas.Nodes[slot], placed, mutation, mayHint: !mayBeDeferred);
        }

        var ends = new ReplicaReplayResult[under.Length];
        for (var slot = 0; slot < ends.Length; slot++)
        {
            ends[slot] = await under[slot];
        }

        var group = cluster.Maps.For(keyspace)?.GroupOf(token);
        for (var slot = 0; slot < ends.Length; slot++)
        {
            if (ends[slot] == ReplicaReplayResult.Applied && group?.Stays(replicas.Nodes[slot]) != true)
            {
                ends[slot] = ReplicaReplayResult.AppliedWhileMoving;
            }
        }

        if (mayBeDeferred && ends.Contains(ReplicaReplayResult.Applied))
        {
            for (var slot = 0; slot < ends.Length; slot++)
            {
                var lacks = ends[slot] is ReplicaReplayResult.Missed or ReplicaReplayResult.Refused;
                if (lacks && await AwaitedHint.StoreAsync(hints, replicas.Nodes[slot], mutation))
                {
                    ends[slot] = ReplicaReplayResult.Hinted;
                }
            }
        }

        return BatchReplayCore.EndOf(ends, cluster.Time.GetConfirmedNow().ToUnixTimeMilliseconds() - formed > (long)GiveUpAge.TotalMilliseconds);
    }

    /// <summary>Whether replicas may defer the table's hints until they expire. Hints alone then cannot replace the batch.</summary>
    private bool MayBeDeferred(StorageId table) =>
        _tables.KeyspaceOf(table)?.Tables.Values
            .Any(one => one.StorageId == table && one.Options.SweepExpired != ExpirySweep.Unset) == true;

    private (string? Keyspace, Token Token, long Created) HeadOf(ReadOnlySpan<byte> mutation)
    {
        var reader = new MutationReader(mutation);
        return (_tables.KeyspaceOf(reader.Table)?.Name, reader.Token, reader.Created.Milliseconds);
    }

    private async Task<ReplicaReplayResult> ReplayToAsync(NodeId replica, Epoch placed, ReadOnlyMemory<byte> mutation, bool mayHint)
    {
        var status = ReplyStatus.Unreachable;
        if (cluster.Liveness.IsAlive(replica))
        {
            (_, status, _) = await cluster.Messenger.AskAsync(replica, Verb.Replay, mutation.Span, ReplyTimeout, placed, default);
        }

        return status switch
        {
            ReplyStatus.Ok => ReplicaReplayResult.Applied,
            ReplyStatus.Stale => ReplicaReplayResult.Gone,
            _ when mayHint && await AwaitedHint.StoreAsync(hints, replica, mutation) => ReplicaReplayResult.Hinted,
            ReplyStatus.Failed => ReplicaReplayResult.Refused,
            _ => ReplicaReplayResult.Missed,
        };
    }

    private void Forget(Guid id, IReadOnlyList<NodeId> holders)
    {
        Span<byte> body = stackalloc byte[16];
        id.TryWriteBytes(body, bigEndian: true, out _);
        foreach (var holder in holders)
        {
            cluster.Messenger.Send(holder, Verb.BatchForget, body, ReplyTimeout, NoReply.Instance, 0);
        }
    }
}
