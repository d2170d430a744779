using Coterie.Cluster.Ring;
using Coterie.Model.Threading;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Replica.Tables;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>The state shared by the components of one Raft group member, and the lock that guards them all.</summary>
/// <remarks>The components change only under the lock <see cref="Gate"/>, unless a method says otherwise. After a change, call <c>RaftDriver.Run</c>
/// before releasing the lock. Never wait, reply or read under the lock, since replies and reads may call back on the same thread.
/// <see cref="GroupRequests.Answer"/> sends the replies and starts the reads after the lock is released.</remarks>
internal sealed class MemberContext(GroupParts parts, ReplicaGroup group, GroupStore store, RaftCore core, LogStamps stamps)
{
    /// <summary>How long the verdict that this member's rows differ stays valid. It expires because the comparing node may crash.</summary>
    private static readonly TimeSpan OutvotedFor = TimeSpan.FromMinutes(1);

    private volatile ReplicaGroup _group = group;
    private long? _outvotedAt;

    public TrackedLock Gate { get; } = new();

    public GroupParts Parts => parts;

    /// <summary>The group in this node's current metadata. Its nodes can change, so the log refers to them by member id.</summary>
    public ReplicaGroup Group
    {
        get => _group;
        set => _group = value;
    }

    /// <summary>This member's id in the group's log.</summary>
    public int MemberId { get; } = group.Roster.MemberIdOf(parts.Self);

    public GroupStore Store => store;

    public RaftCore Core => core;

    public LogStamps Stamps => stamps;

    public WriteIds WriteIds { get; } = new(core.Log, parts.Time);

    /// <summary>True once the member has stopped accepting requests and processing the Raft core's output.</summary>
    public bool IsStopped { get; set; }

    /// <summary>The group's leader; null if this member knows of none.</summary>
    public NodeId? Leader => core.Leader is { } leader ? NodeAt(leader) : null;

    /// <summary>True while rows are missing here and must be fetched from another member.</summary>
    public bool NeedsRows { get; set; }

    /// <summary>True if a comparison is finding this member's rows to differ from a majority's.</summary>
    public bool IsOutvoted => _outvotedAt is { } at && parts.Time.GetElapsedTime(at) < OutvotedFor;

    /// <summary>True if this member's rows are missing, wrong or damaged. It then leads only if no other member can.</summary>
    public bool IsUnfit => NeedsRows || IsOutvoted || parts.IsDamaged();

    /// <summary>True if reads are refused: rows are missing, or the member lost its disk and is still passive.</summary>
    public bool IsClosed => parts.States.Of(store.Group) != RangeState.Complete;

    public void SetOutvoted(bool isOutvoted) => _outvotedAt = isOutvoted ? parts.Time.GetTimestamp() : null;

    /// <summary>Returns the node with the given member id; null if this node's metadata does not have it yet.</summary>
    public NodeId? NodeAt(int memberId) => _group.Roster.Nodes is var roster && memberId < roster.Length ? roster[memberId] : null;
}
