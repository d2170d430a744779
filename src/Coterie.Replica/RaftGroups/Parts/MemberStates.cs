using System.Collections.Immutable;
using Coterie.Model.Threading;
using Coterie.Replica.Tables;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// What this node's Raft members have said of their rows. A group is absent until its member has started. Read without a lock, since every
/// read of a leader-based table needs it.
/// </summary>
public sealed class MemberStates
{
    private readonly TrackedLock _gate = new();

    /// <summary>The value of <see cref="Completions"/> just after each group last became complete.</summary>
    private readonly Dictionary<GroupId, long> _completedAt = [];

    private volatile ImmutableDictionary<GroupId, RangeState> _states = [];
    private long _completions;

    /// <summary>How often a group has become complete. It marks a moment for <see cref="IsCompleteSince"/>.</summary>
    public long Completions => Volatile.Read(ref _completions);

    public RangeState Of(GroupId group) => _states.TryGetValue(group, out var state) ? state : RangeState.Absent;

    /// <summary>Whether the group has been complete ever since <see cref="Completions"/> had this value.</summary>
    public bool IsCompleteSince(GroupId group, long completions)
    {
        using (_gate.Enter())
        {
            return Of(group) == RangeState.Complete && _completedAt[group] <= completions;
        }
    }

    public void Set(GroupId group, RangeState state)
    {
        using (_gate.Enter())
        {
            if (state == RangeState.Complete && Of(group) != RangeState.Complete)
            {
                _completedAt[group] = Interlocked.Increment(ref _completions);
            }

            _states = _states.SetItem(group, state);
        }
    }
}
