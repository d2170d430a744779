using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Quorums;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Messages;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Batches;

/// <summary>
/// Coordinates logged batches. It first stores the batch on this node and one other live node, then sends its writes, and deletes the
/// record once all have met their consistency level. After any crash in between, a holder of the record finishes the batch.
/// </summary>
/// <remarks>
/// Once all writes have succeeded, hints or repair reach the remaining replicas as usual. After any other outcome the record stays, and
/// <see cref="BatchReplayer"/> takes over. Unavailable promises that nothing was applied, so it is checked before the record is stored and
/// never reported afterwards.
/// </remarks>
public sealed class BatchCoordinator(ClusterContext cluster, IWriteCoordinator writes, HintStore hints)
    : IBatchCoordinator
{
    /// <summary>The maximum number of nodes that are tried, one after another, to store the batch's second copy.</summary>
    private const int AttemptsMax = 3;

    public async ValueTask<BatchOutcome> WriteAsync(IReadOnlyList<WriteRequest> requests, TimeSpan timeout)
    {
        if (FirstUnavailable(requests) is { } unavailable)
        {
            return new BatchOutcome(null, [unavailable]);
        }

        var id = cluster.Ids.NextGuid();
        var holders = new List<NodeId>();
        if (!await StoreAsync(id, requests, holders, timeout))
        {
            // Any stored copy stays. Its replay may begin before a deletion arrives, and could then not be repeated.
            hints.Counters.BatchesRefused.Increment();
            return new BatchOutcome(false, []);
        }

        hints.Counters.BatchesStored.Increment();
        var outcomes = Array.ConvertAll(await writes.WriteAllAsync(requests), static outcome => outcome.AsPossiblyApplied);
        if (Array.TrueForAll(outcomes, static outcome => outcome.Outcome.IsSuccess))
        {
            Forget(id, holders, timeout);
        }

        return new BatchOutcome(true, outcomes);
    }

    private WriteOutcome? FirstUnavailable(IReadOnlyList<WriteRequest> requests)
    {
        var placed = cluster.Metadata.Current.Epoch;
        var tally = new ResponseTally();
        foreach (var request in requests)
        {
            var replicas = cluster.Maps.For(request.Keyspace.Name)?.Lookup(request.Token) ?? ReplicaSet.Empty;
            var hintsDo = request.Requirement.HintSuffices && hints.Options.Window > TimeSpan.Zero && !cluster.IsLeaving;
            if (!hintsDo && tally.Unavailability(replicas, request.Requirement, cluster.Liveness.IsAlive) is { } unavailable)
            {
                return cluster.Metadata.Current.HasMovedSince(placed) ? FirstUnavailable(requests) : new WriteOutcome(unavailable, null);
            }
        }

        return null;
    }

    /// <param name="holders">Receives every node that was asked to store the batch, whether or not it succeeded.</param>
    private async Task<bool> StoreAsync(Guid id, IReadOnlyList<WriteRequest> requests, List<NodeId> holders, TimeSpan timeout)
    {
        var mutations = new ReadOnlyMemory<byte>[requests.Count];
        for (var i = 0; i < mutations.Length; i++)
        {
            mutations[i] = requests[i].Mutation;
        }

        var size = BatchRecord.SizeOf(2, mutations);
        if (size > Limits.BatchRecordBytesMax)
        {
            throw new OverLimitException($"A logged batch of {size} bytes is too large: {Limits.BatchRecordBytesMax} are allowed");
        }

        // A batch at a local level must not wait for another data centre, even if this node is then its only holder.
        var isLocal = requests.All(static request => request.Requirement.Scope == RequirementScope.LocalDatacenter);
        var candidates = BatchHolders.Candidates(
            cluster.Metadata.Current,
            cluster.Self,
            cluster.Liveness.IsAlive,
            live => cluster.Liveness.Preferred(isLocal ? live.Where(node => !cluster.IsFar(node)) : live),
            id.GetHashCode());
        var own = cluster.Messenger.AskAsync(cluster.Self, Verb.BatchStore, Encoded(candidates.Count == 0 ? null : candidates[0]), timeout, CancellationToken.None);
        holders.Add(cluster.Self);
        var kept = candidates.Count == 0;
        for (var i = 0; i < Math.Min(candidates.Count, AttemptsMax) && !kept; i++)
        {
            holders.Add(candidates[i]);
            var (_, status, _) = await cluster.Messenger.AskAsync(
                candidates[i], Verb.BatchStore, Encoded(candidates[i]), timeout / AttemptsMax, CancellationToken.None);
            kept = status == ReplyStatus.Ok;
        }

        return (await own).Status == ReplyStatus.Ok && kept;

        byte[] Encoded(NodeId? other) => new BatchRecord(id, other is { } node ? [cluster.Self, node] : [cluster.Self], mutations).ToBytes();
    }

    private void Forget(Guid id, List<NodeId> holders, TimeSpan timeout)
    {
        Span<byte> body = stackalloc byte[16];
        id.TryWriteBytes(body, bigEndian: true, out _);
        foreach (var holder in holders)
        {
            // A holder that misses this message replays the batch, which is harmless.
            cluster.Messenger.Send(holder, Verb.BatchForget, body, timeout, NoReply.Instance, 0);
        }
    }
}
