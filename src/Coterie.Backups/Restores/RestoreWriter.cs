using System.Buffers;
using System.Collections.Concurrent;
using Coterie.Backups.Context;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Schema;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Backups.Restores;

/// <summary>
/// Writes restored rows to all their replicas, one page per message, so that no repair is needed afterwards. If a replica does not accept a
/// page, or the keyspace is leader-based, the page's mutations take the normal write path, where a majority suffices while a replica is
/// down.
/// </summary>
/// <remarks>Failed writes are retried, which is safe because writing a row is idempotent.</remarks>
/// <param name="ordered">
/// Returns the creation time for the writes, which is the time of the contact node's last order. So replicas refuse a delayed worker's rows
/// like any old mutation, once the tombstones that shadow them may be gone.
/// </param>
internal sealed class RestoreWriter(BackupContext node, KeyspaceSchema keyspace, TableSchema table, Func<CreationTime> ordered)
{
    private const int PagesAtOnce = 2;
    private const int MutationsOfPageAtOnce = 128;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long to retry a write. A cluster that rejects writes for this long needs an operator.</summary>
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<NodeId, long> _healthyAt = [];
    private volatile int _wantedBytes;

    public required RestoredCeiling Ceiling { private get; init; }

    private ReplicaMap Map => node.Cluster.Maps.For(keyspace.Name) ?? throw new BackupException($"{keyspace.Name} was dropped in the meantime");

    /// <summary>Completes when all rows are written.</summary>
    /// <param name="written">Called for each page, once it and all earlier pages are written.</param>
    /// <exception cref="BackupException">The cluster did not accept the rows.</exception>
    public async Task WriteAsync(Func<RestoredRows?> next, Action<RestorePage> written, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var writing = new Queue<Task<RestorePage>>();
        try
        {
            foreach (var page in Pages(next))
            {
                CheckUnfinished();
                writing.Enqueue(WriteAsync(page, ended.Token));
                await WaitAsync(left: PagesAtOnce - 1);
            }

            await WaitAsync(left: 0);
        }
        finally
        {
            ended.Cancel();
            await Tasks.EndOf(Task.WhenAll(writing));
        }

        async Task WaitAsync(int left)
        {
            while (writing.Count > left)
            {
                written(await writing.Dequeue());
            }
        }
    }

    private IEnumerable<RestorePage> Pages(Func<RestoredRows?> next)
    {
        for (var rows = next(); rows is not null;)
        {
            // Read the epoch first. If it is older than the map, replicas refuse the page; a newer one would hide an outdated map.
            var epoch = node.Metadata.Epoch;
            var map = Map;
            var page = new RestorePage(map.LookupForWrite(rows.Value.Token), epoch, _wantedBytes);
            for (; rows is { } some && !page.IsFull && map.LookupForWrite(some.Token).HasSameQuorums(page.Replicas); rows = next())
            {
                page.Add(some);
            }

            yield return page;
        }
    }

    private async Task<RestorePage> WriteAsync(RestorePage page, CancellationToken cancellationToken)
    {
        for (var began = node.Time.GetTimestamp(); !await Ceiling.TryRaiseAsync(page, cancellationToken);)
        {
            await PauseAsync(began, RequestResult.Unavailable, cancellationToken);
        }

        if (!await TrySendAsync(page, cancellationToken))
        {
            _wantedBytes = 0;
            await Tasks.ForEachAsync(page.Mutations, MutationsOfPageAtOnce, WriteAsync, cancellationToken);
        }

        return page;
    }

    /// <returns>Whether all replicas have stored the page.</returns>
    private async Task<bool> TrySendAsync(RestorePage page, CancellationToken cancellationToken)
    {
        var body = new PooledBuffer();
        if (keyspace.IsLeaderBased || !page.Replicas.Nodes.All(WasHealthyLately) || !page.TryWrite(table.StorageId, ordered(), body))
        {
            return false;
        }

        var replies = await Task.WhenAll(page.Replicas.Nodes.Select(SendAsync));
        body.Release();
        var isStored = replies.Length > 0 && replies.All(static reply => reply.Status == ReplyStatus.Ok);
        _wantedBytes = isStored ? replies.Min(static reply => RowsStored.Read(reply.Body).WantedBytes) : 0;
        return isStored;

        // Sends the page to one replica, and retries while that is overloaded: the pages of many workers can fill its queue.
        async Task<ReplyQueue.Reply> SendAsync(NodeId replica)
        {
            for (var began = node.Time.GetTimestamp(); ; await Task.Delay(Pause, node.Time, cancellationToken))
            {
                var reply = await node.Messenger.AskAsync(replica, Verb.RestoreRows, body.Span, Timeout, page.Placed, cancellationToken);
                if (reply.Status != ReplyStatus.Overloaded || node.Time.GetElapsedTime(began) > Timeout)
                {
                    return reply;
                }
            }
        }
    }

    /// <summary>
    /// Whether a replica is alive, and is healthy or was so a moment ago. It may be sick only from the restore's own load, and sending
    /// single mutations instead of pages would multiply that load.
    /// </summary>
    private bool WasHealthyLately(NodeId replica)
    {
        if (node.Liveness.IsHealthy(replica))
        {
            _healthyAt[replica] = node.Time.GetTimestamp();
        }

        return node.Liveness.IsAlive(replica) && _healthyAt.TryGetValue(replica, out var at) && node.Time.GetElapsedTime(at) < Timeout;
    }

    private async Task WriteAsync(RestoredRows rows, CancellationToken cancellationToken)
    {
        var began = node.Time.GetTimestamp();
        var mutation = rows.Mutation;
        while (true)
        {
            var request = new WriteRequest(keyspace, table, rows.Token, mutation, RequirementOf(rows), Timeout, WantReport: false)
            {
                IsOfRestore = true,
            };
            var result = (await node.Writes.WriteAsync(request)).Outcome.Result;
            if (result == RequestResult.Success)
            {
                return;
            }

            await PauseAsync(began, result, cancellationToken);
            mutation = CreatedNow(mutation);
        }
    }

    /// <summary>Waits before a failed write is retried, or throws if it must not be.</summary>
    private Task PauseAsync(long began, RequestResult result, CancellationToken cancellationToken)
    {
        CheckUnfinished();
        return node.Time.GetElapsedTime(began) <= TimeoutMax
            ? Task.Delay(Pause, node.Time, cancellationToken)
            : throw new BackupException(
                $"{table.Keyspace}.{table.Name} is not accepting rows: {Describe(result)}. Once it is, run the same command to resume");
    }

    private void CheckUnfinished()
    {
        if (node.Metadata.Table(table.Keyspace, table.Name) is not { } current || current.StorageId != table.StorageId
            || !RestoreMark.IsFilling(current))
        {
            throw new BackupException(
                $"{table.Keyspace}.{table.Name} is no longer being restored: it was dropped, truncated, finished or given another comment");
        }
    }

    private static string Describe(RequestResult result) => result switch
    {
        RequestResult.Unavailable => "too few replicas are alive",
        RequestResult.Timeout => "too few replicas answer in time",
        RequestResult.Overloaded => "the replicas are too busy",
        _ => "the replicas refuse them; their logs say why",
    };

    /// <summary>Returns how many replicas must acknowledge: all if the keyspace is leaderless and all are alive, otherwise a majority.</summary>
    private ReplicaRequirement RequirementOf(RestoredRows rows)
    {
        var replicas = Map.Lookup(rows.Token);
        var areAllHealthy = CanWaitForAll(replicas);
        return new ReplicaRequirement(RequirementScope.Anywhere, areAllHealthy ? replicas.Count : ReplicaCounts.Majority(replicas.Count))
        {
            Share = areAllHealthy ? ReplicaShare.All : ReplicaShare.Majority,
        };
    }

    private bool CanWaitForAll(ReplicaSet replicas) =>
        !keyspace.IsLeaderBased && replicas.Nodes.All(node.Liveness.IsHealthy);

    /// <summary>Copies the mutation with the current creation time, so that replicas do not reject it as too old.</summary>
    private byte[] CreatedNow(ReadOnlyMemory<byte> mutation)
    {
        var reader = new MutationReader(mutation.Span);
        var destination = new ArrayBufferWriter<byte>(mutation.Length);
        var writer = new MutationWriter(destination, reader.Table, reader.Token, ordered(), reader.PartitionKey);
        while (reader.MoveNext())
        {
            writer.Entry(reader.EntryKey, reader.Row);
        }

        writer.Finish();
        return destination.WrittenSpan.ToArray();
    }
}
