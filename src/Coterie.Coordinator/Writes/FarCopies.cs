using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;

namespace Coterie.Coordinator.Writes;

/// <summary>
/// Sends a write to the replicas of another data centre as one message, which one of them forwards (<see cref="RelayHandler"/>).
/// See docs/decisions/0048-regions.md.
/// </summary>
/// <remarks>
/// The write's sink gets one reply for each replica. If the relay fails, they have all failed, and so they all get hints.
/// </remarks>
internal sealed class FarCopies(IReplySink sink, List<int> slots) : IReplySink
{
    /// <summary>
    /// Whether a write is sent to other data centres through relays. That is done only if the write waits for no replica there, so that a
    /// relay cannot delay or fail the request.
    /// </summary>
    public static bool AreRelayed(ReplicaSet replicas, in WriteRequest request) =>
        request.Requirement.Scope == RequirementScope.LocalDatacenter
        && replicas.Present == replicas.Count
        && replicas.Count - replicas.LocalIndexes.Length > 1
        && (request.Proposal.IsEmpty || Proposal.IsLocalOf(request.Proposal.Span));

    /// <summary>Sends the write to all live replicas outside this node's data centre.</summary>
    public static void Send(
        WriteCoordinator owner, ReplicaSet replicas, bool[] alive, in WriteRequest request, Epoch placed, IReplySink sink)
    {
        foreach (var slots in ByDatacenter(replicas, alive))
        {
            if (slots.Count > 1 && RelayAmong(owner, replicas, slots) is { } relay)
            {
                var body = new PooledBuffer();
                var targets = slots.ConvertAll(slot => replicas.Nodes[slot]);
                new RelayedWrite(request.IsStampedByClock, [.. targets], request.Mutation.Span).Write(body);
                owner.Messenger.Send(relay, Verb.Relay, body.Span, request.Timeout, new FarCopies(sink, slots), 0, placed);
                body.Release();
                continue;
            }

            var verb = request.IsStampedByClock ? Verb.MutateStamped : Verb.Mutate;
            foreach (var slot in slots)
            {
                owner.Messenger.Send(replicas.Nodes[slot], verb, request.Mutation.Span, request.Timeout, sink, slot, placed);
            }
        }
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        var hasAnswers = status == ReplyStatus.Ok && body.Length == slots.Count;
        var failure = status is ReplyStatus.Ok or ReplyStatus.Stale ? ReplyStatus.Failed : status;
        for (var i = 0; i < slots.Count; i++)
        {
            sink.OnReply(slots[i], hasAnswers ? (ReplyStatus)body[i] : failure, []);
        }
    }

    /// <summary>The slots of the live replicas in each other data centre.</summary>
    private static List<List<int>> ByDatacenter(ReplicaSet replicas, bool[] alive)
    {
        var groups = new List<List<int>>(1);
        for (var slot = 0; slot < replicas.Count; slot++)
        {
            if (alive[slot] && !replicas.LocalIndexes.Contains(slot))
            {
                var datacenter = replicas.Datacenters[slot];
                if (groups.Find(group => replicas.Datacenters[group[0]] == datacenter) is not { } known)
                {
                    groups.Add(known = []);
                }

                known.Add(slot);
            }
        }

        return groups;
    }

    /// <summary>
    /// Chooses the relay: the first healthy replica, or null if there is none. The order of the replicas depends on the
    /// token, which spreads the work.
    /// </summary>
    private static NodeId? RelayAmong(WriteCoordinator owner, ReplicaSet replicas, List<int> slots)
    {
        foreach (var slot in slots)
        {
            if (owner.Liveness.IsHealthy(replicas.Nodes[slot]))
            {
                return replicas.Nodes[slot];
            }
        }

        return null;
    }
}
