using System.Buffers;
using System.IO.Hashing;
using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Contention;

/// <summary>
/// Serializes contending conditional writes across nodes, using a wait queue at one replica (<see cref="WaitQueueHandler"/>). In a free race, the
/// winner keeps starting first and the others time out. Correctness does not depend on the queue, so a request that gets no permit
/// continues without one. See docs/decisions/0027-rivals.md.
/// </summary>
public sealed class WaitQueues(ClusterContext cluster, CoordinatorOptions options)
{
    /// <summary>For this long after contention is seen, requests join the wait queue before they try to write.</summary>
    private static readonly TimeSpan RememberedFor = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The queues that recently saw contention, indexed by hash. A queue evicted by a collision counts as uncontended again.</summary>
    private readonly ContendedQueue?[] _contended = new ContendedQueue?[1024];

    private readonly PartitionLocks _local = new();
    private ContendedQueue? _latest;
    private long _tickets;

    /// <summary>Creates one request's queue entry. No message is sent unless there is contention.</summary>
    /// <param name="rows">The contended rows within the partition; empty for the whole partition.</param>
    internal Place PlaceFor(ReadCommand read, IReadOnlyList<RowSlice> rows) => new(this, read, rows, null);

    /// <summary>Creates a queue entry for a whole partition, after taking this node's local lock on that partition.</summary>
    internal async ValueTask<Place> EnterPartitionAsync(ReadCommand read) => new(this, read, [], await _local.EnterAsync(read.Table, read.Token));

    private bool IsEnabled => options.UsesWaitQueues;

    private bool IsRecent(ContendedQueue? contended) => contended is not null && cluster.Time.GetElapsedTime(contended.MetAt) < RememberedFor;

    private bool WasContended(ulong queue) => _contended[queue % (ulong)_contended.Length] is { } contended && contended.Queue == queue && IsRecent(contended);

    private void Remember(ulong queue) => _latest = _contended[queue % (ulong)_contended.Length] = new ContendedQueue(queue, cluster.Time.GetTimestamp());

    private NodeId? QueueHostAmong(IEnumerable<NodeId> replicas) => cluster.Liveness.Preferred(replicas) is [var first, ..] ? first : null;

    private async Task<bool> JoinAsync(NodeId host, WaitQueueTicket ticket, TimeSpan maxWait)
    {
        var (_, status, body) = await cluster.Messenger.AskAsync(host, Verb.WaitQueueJoin, ticket.ToBytes(), maxWait, CancellationToken.None);
        if (body is [WaitQueueHandler.HasWaited])
        {
            Remember(ticket.Queue);
        }

        return status != ReplyStatus.Ok || body is [WaitQueueHandler.HasWaited];
    }

    private void Leave(NodeId host, WaitQueueTicket ticket) => cluster.Messenger.Send(host, Verb.WaitQueueLeave, ticket.ToBytes(), LeaveTimeout, NoReply.Instance, slot: 0);

    private sealed record ContendedQueue(ulong Queue, long MetAt);

    /// <summary>One request's entry in a wait queue. It joins only if needed, and leaves the queue when disposed.</summary>
    internal sealed class Place(WaitQueues queues, ReadCommand read, IReadOnlyList<RowSlice> rows, PartitionLocks.Permit? local) : IDisposable
    {
        private ulong? _queue;
        private (NodeId Host, WaitQueueTicket Ticket)? _joined;

        /// <summary>Whether there was recent contention and this request has not joined the queue yet.</summary>
        public bool MustWait => _joined is null && queues.IsRecent(queues._latest) && queues.WasContended(Queue) && queues.IsEnabled;

        private ulong Queue => _queue ??= HashOf(read, rows);

        public void NoteContention() => queues.Remember(Queue);

        /// <summary>Waits for the permit for at most half the remaining time, since the queue's host or an earlier request's node may be dead.</summary>
        /// <param name="replicas">The replicas, in the same order on every node.</param>
        /// <returns>Whether other requests may have written in the meantime.</returns>
        public async Task<bool> WaitAsync(IEnumerable<NodeId> replicas, TimeSpan left)
        {
            if (left <= TimeSpan.Zero || queues.QueueHostAmong(replicas) is not { } host)
            {
                return false;
            }

            var ticket = new WaitQueueTicket(Queue, Interlocked.Increment(ref queues._tickets));
            _joined = (host, ticket);
            return await queues.JoinAsync(host, ticket, left / 2);
        }

        public void Dispose()
        {
            if (_joined is var (host, ticket))
            {
                queues.Leave(host, ticket);
            }

            local?.Dispose();
        }

        private static ulong HashOf(ReadCommand read, IReadOnlyList<RowSlice> rows)
        {
            var name = new ArrayBufferWriter<byte>();
            new ReadCommand { Table = read.Table, NowSeconds = 0, PartitionKey = read.PartitionKey, Token = read.Token, Slices = rows, Limit = 1 }.Encode(name);
            return XxHash3.HashToUInt64(name.WrittenSpan);
        }
    }
}
