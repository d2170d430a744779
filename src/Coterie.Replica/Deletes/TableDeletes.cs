using Coterie.Cluster.Ring;
using Coterie.Cluster.Staleness;
using Coterie.Model.Deletes;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Deletes;

/// <summary>The state of one table's replica group. Requests read it without a lock; it changes under the lock of <see cref="HorizonIndex"/>.</summary>
internal sealed class GroupEntry(NodeId self, StorageId table, ReplicaGroup group, GroupState state, bool isOpen = true)
{
    /// <summary>
    /// Invariant: once requests can see the entry, only <c>HorizonIndex.Publish</c> changes this, and it also stores the new state.
    /// </summary>
    private volatile GroupState _state = state;

    private volatile bool _isOpen = isOpen;

    public StorageId Table { get; } = table;

    public ReplicaGroup Group { get; } = group;

    /// <summary>True if this node is one of the group's replicas.</summary>
    public bool IsMember { get; } = group.Contains(self);

    public RangeState RangeState => IsMember ? State.RangeStateOf(Group, self) : RangeState.Absent;

    /// <summary>
    /// False if this node is new to the group and may still have rows from an earlier tenure. It accepts no data until those are deleted
    /// (<see cref="Ranges.RangeCleaner"/>).
    /// </summary>
    /// <remarks>Invariant: it changes only from false to true, and only after the group's state is durable.</remarks>
    public bool IsOpen
    {
        get => _isOpen;
        set => _isOpen = value;
    }

    public GroupState State
    {
        get => _state;
        set => _state = value;
    }

    /// <summary>The latest exchange with each peer, until it ends.</summary>
    /// <remarks>
    /// Invariant: only this exchange can end, and only if no replica's incarnation has changed since it began. It raises no cut if a
    /// pending Paxos proposal held its floor back. A pair has one driver, but a damaged replica drives a second exchange beside it.
    /// </remarks>
    public Dictionary<(NodeId Peer, bool IsDriver), BegunExchange> Begun { get; } = [];

    /// <summary>The floor of the last exchange that has ended with each peer. It is not stored, so it is empty after a start.</summary>
    public Dictionary<NodeId, CreationTime> ComparedBefore { get; } = [];
}

/// <summary>A running exchange. <c>Counts</c>: it can recover lost writes. <c>IsHeld</c>: it must not be recorded as finished.</summary>
internal sealed record BegunExchange(CreationTime At, PairCuts Cuts, bool Counts, bool IsHeld, CopyDoubts PeerDoubts)
{
    /// <summary>When this node received the exchange's first message. The peer's last read of its own rows is later.</summary>
    public Moment Noted { get; init; }
}

/// <summary>One table's replica groups, indexed by token for the request path. Immutable except for the entries' states.</summary>
internal sealed class TableDeletes
{
    private readonly long[] _ends;
    private readonly GroupEntry[] _groups;

    /// <summary>The highest floor of the entries, in milliseconds.</summary>
    /// <remarks>Invariant: it never decreases. A reset of floors builds a new instance.</remarks>
    private long _floor;

    public TableDeletes(DeletionRules rules, FloorReset reset, IReadOnlyList<GroupEntry> entries)
    {
        Rules = rules;
        Reset = reset;
        Entries = entries;
        var spans = entries.SelectMany(entry => entry.Group.Ranges.Select(range => (End: range.End.Value, Entry: entry))).OrderBy(span => span.End).ToList();
        _ends = [.. spans.Select(span => span.End)];
        _groups = [.. spans.Select(span => span.Entry)];
        _floor = entries.Select(entry => entry.State.Floor.Milliseconds).DefaultIfEmpty().Max();
    }

    public DeletionRules Rules { get; }

    /// <summary>The reset that the entries reflect.</summary>
    public FloorReset Reset { get; }

    public IReadOnlyList<GroupEntry> Entries { get; }

    public CreationTime Floor => new(Volatile.Read(ref _floor));

    /// <summary>Returns the entry of the token's replica group; null before the cluster is bootstrapped.</summary>
    public GroupEntry? Of(Token token)
    {
        if (_groups.Length == 1)
        {
            return _groups[0];
        }

        var index = Array.BinarySearch(_ends, token.Value);
        index = index < 0 ? ~index : index;
        return index < _groups.Length ? _groups[index] : null;
    }

    public void RaiseFloor(CreationTime floor) => Atomic.Raise(ref _floor, floor.Milliseconds);
}
