using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Threading;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

/// <summary>What the parts of one member of a group are made from, and the one lock that guards all of them.</summary>
/// <remarks>
/// The parts change only under <see cref="Gate"/>, whichever class they are in; what may be called without it says so. Whoever changes something lets
/// <see cref="RaftDriver.Run"/> do what follows from it before the lock is released. Under it nothing is waited for, and nobody is answered: an answer, or a read, may
/// call back on the same thread. Both go out after it, by <see cref="GroupRequests.Answer"/>.
/// </remarks>
internal sealed class MemberContext(GroupParts parts, ReplicaGroup group, GroupStore store, RaftCore core, LogStamps stamps)
{
    private volatile ReplicaGroup _group = group;

    public TrackedLock Gate { get; } = new();

    /// <summary>What it shares with the node's members of other groups.</summary>
    public GroupParts Parts => parts;

    /// <summary>As of the metadata that this node knows. Other nodes come into it while it goes on: its log knows them by their seats.</summary>
    public ReplicaGroup Group
    {
        get => _group;
        set => _group = value;
    }

    /// <summary>By which the group's log knows this member.</summary>
    public int Seat { get; } = group.Seats.SeatOf(parts.Self);

    public GroupStore Store => store;

    public RaftCore Core => core;

    public LogStamps Stamps => stamps;

    public WriteIds WriteIds { get; } = new(core.Log, parts.Time);

    /// <summary>It takes nothing more, and does nothing more that the core wants.</summary>
    public bool IsStopped { get; set; }

    /// <summary>As far as this member has heard; null: of none.</summary>
    public NodeId? Leader => core.Leader is { } leader ? NodeAt(leader) : null;

    /// <summary>Rows are missing here, and are fetched from another member.</summary>
    public bool NeedsRows { get; set; }

    /// <summary>Nothing may be read here: rows are missing, or the member has lost its disk and does not count yet.</summary>
    public bool IsClosed => parts.Closed.Contains(store.Group);

    /// <summary>Null: who sits there has not been heard of here yet.</summary>
    public NodeId? NodeAt(int seat) => _group.Seats.Roster is var roster && seat < roster.Length ? roster[seat] : null;
}
