using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Contention;

/// <summary>
/// Serves the FIFO wait queues of contending conditional writes (<see cref="RivalLines"/>). The reply to <see cref="Verb.LineJoin"/> grants
/// the permit to proceed. All state is in memory, and a permit that is never released expires.
/// </summary>
public sealed class LineKeeper(TimeProvider time) : IRequestHandler
{
    /// <summary>The reply body for a request that had to wait behind another. Otherwise the body is empty.</summary>
    internal const byte HasWaited = 1;

    private static readonly TimeSpan TurnMax = TimeSpan.FromSeconds(1);

    private readonly TrackedLock _lock = new();

    /// <summary>The entries of all queues, in arrival order. There are few: only running requests that met contention.</summary>
    private readonly List<Place> _places = [];

    public void Handle(in Request request)
    {
        var (from, ticket, now) = (request.From, LineTicket.Read(request.Body), time.GetTimestamp());
        var joining = request.Verb == Verb.LineJoin ? new Place(from, ticket, request.Reply, request.Deadline) : null;
        Place? next;
        bool isFull;
        using (_lock.Enter())
        {
            _places.RemoveAll(place => place.LapsesAt <= now || (place.From == from && place.Ticket == ticket));
            isFull = _places.Count >= Limits.LinePlacesMax;
            if (joining is not null && !isFull)
            {
                _places.Add(joining);
            }

            next = _places.Find(place => place.Ticket.Line == ticket.Line) is { HasTurn: false } first ? first : null;
            next?.BeginTurn(now + time.UnitsOf(TurnMax));
        }

        next?.Reply.Send(ReplyStatus.Ok, next == joining ? [] : [HasWaited]);
        if (joining is null || isFull)
        {
            request.Reply.Send(joining is null ? ReplyStatus.Ok : ReplyStatus.Overloaded, []);
        }
    }

    private sealed class Place(NodeId from, LineTicket ticket, ReplyTo reply, long deadline)
    {
        public NodeId From => from;

        public LineTicket Ticket => ticket;

        public ReplyTo Reply => reply;

        public bool HasTurn { get; private set; }

        public long LapsesAt { get; private set; } = deadline;

        public void BeginTurn(long lapsesAt) => (HasTurn, LapsesAt) = (true, lapsesAt);
    }
}
