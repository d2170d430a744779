using System.Runtime.CompilerServices;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads.Ranking;
using Coterie.Coordinator.Writes;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Model.Counters;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Pooling;

namespace Coterie.Coordinator.Counters;

/// <summary>
/// Writes of leaderless keyspaces. What is added to counters goes to one replica, which counts (<see cref="CountHandler"/>): this node if it is one, else the fastest. Everything else is written as it is.
/// </summary>
/// <remarks>
/// Another replica is only asked where the first has taken nothing: it was not reached, or says so. Once an increment may have been counted nobody asks again, or it might be counted twice; the client
/// is told that it timed out. What nobody has taken because ranges have moved is sent again, to those who keep them now.
/// </remarks>
/// <param name="catchUp">Gets what a peer has shown to know of the metadata before this node.</param>
public sealed class CounterCoordinator(
    IMessenger messenger, ReplicaMaps maps, ILiveness liveness, TimeProvider time, NodeId self, CoordinatorOptions options, IWriteCoordinator writes, Func<ValueTask> catchUp) : IWriteCoordinator
{
    private readonly MovedRanges _moved = new(time, catchUp);
    private readonly ReplicaLatencies _latencies = new(self, time);
    private readonly BoundedPool<Asking> _pool = new(Limits.ReplicaPooledMax, () => new Asking(new SingleReply(messenger, options.RunContinuationsAsynchronously), new PooledBuffer()));

    public ValueTask<WriteOutcome> WriteAsync(WriteRequest request) => request.IsIncrement ? CountAsync(request) : writes.WriteAsync(request);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<WriteOutcome> CountAsync(WriteRequest request)
    {
        var began = time.GetTimestamp();
        var outcome = await AskAsync(request);
        return new WriteOutcome(outcome.Result == RequestResult.Moved ? await AgainAsync(request, request.Timeout - time.GetElapsedTime(began), outcome) : outcome, null);
    }

    private async Task<RequestOutcome> AgainAsync(WriteRequest request, TimeSpan timeout, RequestOutcome first) =>
        await _moved.AgainAsync(timeout, left => AskAsync(request with { Timeout = left }), static outcome => outcome.Result) ?? first with { Result = RequestResult.Timeout };

    /// <returns><see cref="RequestResult.Moved"/> only if nobody has taken anything.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<RequestOutcome> AskAsync(WriteRequest request)
    {
        var placed = maps.Metadata.Epoch;
        var replicas = maps.For(request.Keyspace.Name)?.Lookup(request.Token) ?? ReplicaSet.Empty;
        var ranked = Rank(replicas, request.Requirement.Scope);
        if (request.IncrementId is { } id)
        {
            PutOwnerFirst(ranked, id, replicas.Count);
        }

        var began = time.GetTimestamp();
        var asking = _pool.Rent();
        try
        {
            asking.Request.Clear();

            // An older node knows counts alone, and no keyspace whose copies change.
            var requirement = maps.Metadata.FormatLevel >= MembershipChange.Since ? request.Requirement : request.Requirement with { Share = ReplicaShare.Count };
            new CountRequest(requirement, request.IncrementId).Write(request.Mutation.Span, asking.Request);
            foreach (var slot in ranked)
            {
                var left = request.Timeout - time.GetElapsedTime(began);
                if (left <= TimeSpan.Zero)
                {
                    break;
                }

                var node = _latencies.Of(replicas.Nodes[slot]);
                var asked = time.GetTimestamp();
                node.Asked();
                var status = await asking.Reply.AskAsync(replicas.Nodes[slot], Verb.Count, asking.Request.Span, left);
                node.Answered(time.GetElapsedTime(asked), time.GetTimestamp(), status is not (ReplyStatus.Ok or ReplyStatus.Moved));
                if (status is not (ReplyStatus.Overloaded or ReplyStatus.Unreachable))
                {
                    return status switch
                    {
                        ReplyStatus.Ok => CountReply.Read(asking.Reply.Body.Span),
                        ReplyStatus.Moved => Outcome(RequestResult.Moved),
                        ReplyStatus.Timeout or ReplyStatus.Lost => Outcome(RequestResult.Timeout),
                        _ => Outcome(RequestResult.Failure) with { Failed = 1 },
                    };
                }
            }

            // A replica also takes nothing if it keeps the row no more, or if ranges move as it reads its sum.
            await catchUp();
            return Outcome(MovedRanges.Since(placed, maps.Metadata) ? RequestResult.Moved : ranked.Length == 0 ? RequestResult.Unavailable : RequestResult.Overloaded);
        }
        finally
        {
            _pool.Return(asking);
        }

        RequestOutcome Outcome(RequestResult result) => new(result, request.Requirement.Count, 0, 0, DataPresent: false);
    }

    /// <summary>Those alive, best first. A level of the own data centre is met there, so a replica elsewhere could not tell.</summary>
    private int[] Rank(ReplicaSet replicas, RequirementScope scope)
    {
        Span<bool> alive = stackalloc bool[replicas.Count];
        for (var slot = 0; slot < alive.Length; slot++)
        {
            alive[slot] = liveness.IsAlive(replicas.Nodes[slot]) && (scope != RequirementScope.LocalDatacenter || replicas.LocalIndexes.Contains(slot));
        }

        var ranked = new int[replicas.Count];
        return ranked[.._latencies.Rank(replicas, alive, ranked)];
    }

    /// <summary>The replica that adds it to its sum one day does so when it counts there: so it is asked first.</summary>
    private static void PutOwnerFirst(Span<int> ranked, Guid id, int replicas)
    {
        var place = replicas == 0 ? -1 : ranked.IndexOf(IdFold.OwnerOf(CounterElement.KeyOf(id), replicas));
        if (place > 0)
        {
            (ranked[0], ranked[place]) = (ranked[place], ranked[0]);
        }
    }

    private sealed record Asking(SingleReply Reply, PooledBuffer Request);
}
