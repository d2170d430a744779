using System.Runtime.CompilerServices;
using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads.Ranking;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Counters;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;

namespace Coterie.Coordinator.Counters;

/// <summary>Sends a counter increment to one replica (<see cref="CountHandler"/>): the fastest, which is usually this node if it is a replica.</summary>
/// <remarks>Another replica is tried only if the first was unreachable or says that it applied nothing. An increment that may have been applied is never
/// retried, since it could count twice; the client gets a timeout. An increment that was refused because its range moved is resent to the new
/// replicas.</remarks>
public sealed class CounterCoordinator(ClusterContext cluster) : IWriteCoordinator
{
    private readonly ReplicaLatencies _latencies = new(cluster.Self, cluster.Metadata, cluster.Liveness, cluster.Time);
    private readonly BoundedPool<RequestState> _pool = new(
        Limits.ReplicaPooledMax,
        () => new RequestState(new SingleReply(cluster.Messenger), new PooledBuffer()));

    /// <returns>The outcome, which is <see cref="RequestResult.Moved"/> only if no replica applied anything.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
    {
        var placed = cluster.Maps.Metadata.Epoch;
        var replicas = cluster.Maps.For(request.Keyspace.Name)?.Lookup(request.Token) ?? ReplicaSet.Empty;
        var ranked = Rank(replicas, request.Requirement.Scope);
        if (request.IncrementId is { } id)
        {
            PutOwnerFirst(ranked, id, replicas);
        }

        var began = cluster.Time.GetTimestamp();
        var asking = _pool.Rent();
        try
        {
            asking.Request.Clear();
            new CountRequest(ForPeer(request.Requirement, replicas), request.IncrementId).Write(request.Mutation.Span, asking.Request);
            WriteOutcome? unavailable = null;
            foreach (var slot in ranked)
            {
                var left = request.Timeout - cluster.Time.GetElapsedTime(began);
                if (left <= TimeSpan.Zero)
                {
                    break;
                }

                var node = _latencies.Of(replicas.Nodes[slot]);
                var asked = cluster.Time.GetTimestamp();
                node.Asked();
                var status = await asking.Reply.AskAsync(replicas.Nodes[slot], Verb.Count, asking.Request.Span, left);
                node.Answered(cluster.Time.GetElapsedTime(asked), cluster.Time.GetTimestamp(), status is not (ReplyStatus.Ok or ReplyStatus.Moved));
                if (status is not (ReplyStatus.Overloaded or ReplyStatus.Unreachable))
                {
                    var written = status switch
                    {
                        ReplyStatus.Ok => new WriteOutcome(CountReply.Read(asking.Reply.Body.Span), null),
                        ReplyStatus.Moved => Outcome(RequestResult.Moved),
                        ReplyStatus.Timeout or ReplyStatus.Lost => Outcome(RequestResult.Timeout),
                        _ => Outcome(RequestResult.Failure, failed: 1),
                    };
                    if (written.Outcome.Result != RequestResult.Unavailable || written.Outcome.Required > ranked.Length)
                    {
                        return written;
                    }

                    // The replica applied nothing. It sees too few live peers, as just after a partition, but this node sees enough.
                    unavailable = written;
                }
            }

            // A replica also refuses if it no longer holds the row, or if ranges move while it reads its sum.
            await cluster.CatchUpAsync();
            return cluster.Maps.Metadata.HasMovedSince(placed) ? Outcome(RequestResult.Moved)
                : unavailable ?? Outcome(ranked.Length == 0 ? RequestResult.Unavailable : RequestResult.Overloaded);
        }
        finally
        {
            _pool.Return(asking);
        }

        WriteOutcome Outcome(RequestResult result, int failed = 0) =>
            new(new RequestOutcome(result, request.Requirement.Count, 0, failed, DataPresent: false), null);
    }

    private static ReplicaRequirement ForPeer(ReplicaRequirement requirement, ReplicaSet replicas) =>
        requirement.Share == ReplicaShare.MajorityOrOne
            ? requirement.Exactly(requirement.In(replicas.PresentIn(requirement.Scope)))
            : requirement;

    /// <summary>The live replicas, best first. A LOCAL level excludes remote replicas, which could not tell whether that level is met.</summary>
    private int[] Rank(ReplicaSet replicas, RequirementScope scope)
    {
        Span<bool> alive = stackalloc bool[replicas.Count];
        for (var slot = 0; slot < alive.Length; slot++)
        {
            alive[slot] = cluster.Liveness.IsAlive(replicas.Nodes[slot]) && (scope != RequirementScope.LocalDatacenter || replicas.LocalIndexes.Contains(slot));
        }

        var ranked = new int[replicas.Count];
        return ranked[.._latencies.Rank(replicas, alive, ranked)];
    }

    /// <summary>Ranks the id's owner first, if it is healthy. An owner merges its old ids into the sum only when it gets an increment.</summary>
    private void PutOwnerFirst(Span<int> ranked, Guid id, ReplicaSet replicas)
    {
        var place = replicas.Count == 0 ? -1 : ranked.IndexOf(IdFold.OwnerOf(CounterElement.KeyOf(id), replicas.Count));
        if (place > 0 && cluster.Liveness.IsHealthy(replicas.Nodes[ranked[place]]))
        {
            (ranked[0], ranked[place]) = (ranked[place], ranked[0]);
        }
    }

    private sealed record RequestState(SingleReply Reply, PooledBuffer Request);
}
