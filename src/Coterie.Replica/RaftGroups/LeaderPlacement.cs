using System.Collections.Immutable;

namespace Coterie.Replica.RaftGroups;

/// <summary>Balances Raft leaders over the nodes. The group's id selects a preferred member, which is handed the leadership once it has caught up. A leader
/// that is sick or cannot work (its disk takes no writes, or rows are missing) hands the leadership to any healthy, caught-up member.</summary>
/// <remarks>Transfers are attempted rarely, because nothing is appended during one: a failed transfer blocks writes for an election timeout.</remarks>
internal sealed class LeaderPlacement(GroupId group, int self)
{
    /// <summary>How long a member must have led, or been unable to work, before it considers a transfer.</summary>
    private const int TicksFirst = 20;

    private const int TicksAfterAttempt = 600;

    private int _ticksToAttempt = TicksFirst;
    private int _ticksUnable;
    private int _ticksSinceAttempt = TicksFirst;

    public static int PreferredOf(GroupId group, int members) => (int)(group.Value % (ulong)members);

    /// <summary>Called on each tick of a leader. Returns the member to transfer leadership to, or null.</summary>
    /// <param name="isUnable">True if the leader cannot do its work at present.</param>
    /// <param name="isSick">True if it is sick or unfit. Requests suffer anyway then, so it tries at once and often.</param>
    /// <param name="members">The members that stay in the group, in order.</param>
    /// <param name="couldLead">Whether a member is healthy and caught up.</param>
    /// <param name="isTiebreaker">Whether a member should lead only if no other can.</param>
    public int? Next(bool isUnable, bool isSick, ImmutableArray<int> members, Func<int, bool> couldLead, Predicate<int>? isTiebreaker = null)
    {
        _ticksUnable = isUnable ? _ticksUnable + 1 : 0;
        _ticksSinceAttempt = Math.Min(_ticksSinceAttempt + 1, TicksFirst);
        if (_ticksToAttempt > 0 && !(isSick && _ticksSinceAttempt == TicksFirst))
        {
            _ticksToAttempt--;
            return null;
        }

        var mustLeave = isSick || _ticksUnable >= TicksFirst;
        var regular = isTiebreaker is null ? members : members.RemoveAll(isTiebreaker);
        var target = regular.IsEmpty || regular.Length == members.Length
            ? Target(mustLeave, members, couldLead)
            : Target(mustLeave || isTiebreaker!(self), regular, couldLead) ?? (mustLeave ? Target(mustLeave, members, couldLead) : null);
        if (target is not null)
        {
            (_ticksToAttempt, _ticksSinceAttempt) = (TicksAfterAttempt, 0);
        }

        return target;
    }

    /// <summary>Resets the timers. Called on each tick of a member that does not lead.</summary>
    public void Reset() => (_ticksToAttempt, _ticksUnable, _ticksSinceAttempt) = (TicksFirst, 0, TicksFirst);

    private int? Target(bool mustLeave, ImmutableArray<int> members, Func<int, bool> couldLead)
    {
        var preferred = members[PreferredOf(group, members.Length)];
        if (preferred != self && couldLead(preferred))
        {
            return preferred;
        }

        if (!mustLeave)
        {
            return null;
        }

        foreach (var member in members)
        {
            if (member != self && couldLead(member))
            {
                return member;
            }
        }

        return null;
    }
}
