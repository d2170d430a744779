using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Contention;

/// <summary>
/// Keeps the lines in which conditional writes wait for their turn (<see cref="RivalLines"/>), first come, first served. The answer to <see cref="Verb.LineJoin"/> is the turn.
/// All is in memory, and a turn that nobody ends lapses.
/// </summary>
public sealed class LineKeeper(TimeProvider time) : IRequestHandler
{
    /// <summary>The answer of one who had somebody in front of it. The answer of one who had not is empty.</summary>
    internal const byte HasWaited = 1;

    private static readonly TimeSpan TurnMax = TimeSpan.FromSeconds(1);

    private readonly TrackedLock _lock = new();

    /// <summary>Of all lines, in the order of arrival. There are few: only requests that are under way and have rivals.</summary>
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
