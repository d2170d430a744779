using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Mutations;

namespace Coterie.Coordinator.Writes;

/// <summary>Sends one write to a moving range's future replicas only after a current replica has stored it.</summary>
/// <remarks>
/// A write to a table with a feed stores rows in two tables, which repair copies separately. If a future replica had the only copy, and
/// were removed between the two repairs, the table and the feed would differ forever. Availability is unchanged, since future
/// replicas alone satisfy no consistency level.
/// </remarks>
/// <param name="sink">Gets one reply for each live replica. If all current ones fail, the future ones repeat the last failure.</param>
internal sealed class CurrentReplicasFirst(WriteCoordinator owner, ReplicaSet replicas, Epoch placed, IReplySink sink) : IReplySink
{
    private Deferred? _deferred;
    private int _notFailed;

    /// <summary>
    /// Whether a write must go to the current replicas first: its range is moving and its table has a feed. A Paxos commit is exempt,
    /// because a majority has already accepted it.
    /// </summary>
    public static bool IsNeeded(ReplicaSet replicas, in WriteRequest request) =>
        replicas.Present < replicas.Count && request.Proposal.IsEmpty && new MutationReader(request.Mutation.Span).Mark is not null;

    /// <param name="alive">The liveness of each replica. Only the live ones get the write.</param>
    public void Send(Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, bool[] alive)
    {
        var slots = Enumerable.Range(0, replicas.Count).Where(slot => alive[slot]).ToList();
        var current = slots.FindAll(slot => slot < replicas.Present);
        _notFailed = current.Count;
        _deferred = new Deferred(slots[current.Count..], verb, body.ToArray(), owner.Time.GetTimestamp(), timeout);
        foreach (var slot in current)
        {
            owner.Messenger.Send(replicas.Nodes[slot], verb, body, timeout, this, slot, placed);
        }

        if (current.Count == 0)
        {
            FinishDeferred(ReplyStatus.Unreachable);
        }
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        sink.OnReply(slot, status, body);
        if (status == ReplyStatus.Ok || Interlocked.Decrement(ref _notFailed) == 0)
        {
            FinishDeferred(status);
        }
    }

    private void FinishDeferred(ReplyStatus status)
    {
        if (Interlocked.Exchange(ref _deferred, null) is not { } write)
        {
            return;
        }

        var left = write.Timeout - owner.Time.GetElapsedTime(write.Began);
        foreach (var slot in write.Slots)
        {
            if (status == ReplyStatus.Ok && left > TimeSpan.Zero)
            {
                owner.Messenger.Send(replicas.Nodes[slot], write.Verb, write.Body, left, sink, slot, placed);
            }
            else
            {
                sink.OnReply(slot, status == ReplyStatus.Ok ? ReplyStatus.Timeout : status, []);
            }
        }
    }

    private sealed record Deferred(List<int> Slots, Verb Verb, byte[] Body, long Began, TimeSpan Timeout);
}
