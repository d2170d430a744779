using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Contention;

/// <summary>
/// Serves the FIFO wait queues of contending conditional writes (<see cref="WaitQueues"/>). The reply to <see cref="Verb.WaitQueueJoin"/> grants
/// the permit to proceed. All state is in memory, and a permit that is never released expires.
/// </summary>
public sealed class WaitQueueHandler(TimeProvider time, Distances distances) : IRequestHandler
{
    /// <summary>The reply body for a request that had to wait behind another. Otherwise the body is empty.</summary>
    internal const byte HasWaited = 1;

    private static readonly TimeSpan PermitLifetime = TimeSpan.FromSeconds(1);

    private readonly TrackedLock _lock = new();

    /// <summary>The entries of all queues, in arrival order. One list suffices, because only requests that met contention have an entry.</summary>
    private readonly List<Waiter> _waiters = [];

    public void Handle(in Request request)
    {
        var (from, ticket, now) = (request.From, WaitQueueTicket.Read(request.Body), time.GetTimestamp());
        var joining = request.Verb == Verb.WaitQueueJoin ? new Waiter(from, ticket, request.Reply, request.Deadline) : null;

        // The holder gets its permit, tries the fast path, and then runs the three phases of Paxos.
        var lifetime = distances.Wait(PermitLifetime, trips: 5);
        Waiter? next;
        bool isFull;
        using (_lock.Enter())
        {
            _waiters.RemoveAll(place => place.ExpiresAt <= now || (place.From == from && place.Ticket == ticket));
            isFull = _waiters.Count >= Limits.WaitQueueEntriesMax;
            if (joining is not null && !isFull)
            {
                _waiters.Add(joining);
            }

            next = _waiters.Find(place => place.Ticket.Queue == ticket.Queue) is { HasPermit: false } first ? first : null;
            next?.GrantPermit(now + time.UnitsOf(lifetime));
        }

        next?.Reply.Send(ReplyStatus.Ok, next == joining ? [] : [HasWaited]);
        if (joining is null || isFull)
        {
            request.Reply.Send(joining is null ? ReplyStatus.Ok : ReplyStatus.Overloaded, []);
        }
    }

    private sealed class Waiter(NodeId from, WaitQueueTicket ticket, ReplyTo reply, long deadline)
    {
        public NodeId From => from;

        public WaitQueueTicket Ticket => ticket;

        public ReplyTo Reply => reply;

        public bool HasPermit { get; private set; }

        public long ExpiresAt { get; private set; } = deadline;

        public void GrantPermit(long lapsesAt) => (HasPermit, ExpiresAt) = (true, lapsesAt);
    }
}
