using System.Collections.Immutable;

namespace Coterie.Replica.RaftGroups;

/// <summary>Balances Raft leaders over the nodes. The group's id selects a preferred member, which is handed the leadership once it has caught up. A leader
/// that cannot work (its disk takes no writes, or rows are missing) hands the leadership to any caught-up member.</summary>
/// <remarks>Transfers are attempted rarely, because nothing is appended during one: a failed transfer blocks writes for an election timeout.</remarks>
internal sealed class LeaderPlacement(GroupId group, int self)
{
    /// <summary>How long a member must have led, or been unable to work, before it considers a transfer.</summary>
    private const int TicksFirst = 20;

    private const int TicksAfterAttempt = 600;

    private int _ticksToAttempt = TicksFirst;
    private int _ticksUnable;

    public static int PreferredOf(GroupId group, int members) => (int)(group.Value % (ulong)members);

    /// <summary>Called on each tick of a leader. Returns the member to transfer leadership to, or null.</summary>
    /// <param name="isUnable">True if the leader cannot do its work at present.</param>
    /// <param name="members">The members that stay in the group, in order.</param>
    /// <param name="couldLead">Whether a member is alive and caught up.</param>
    public int? Next(bool isUnable, ImmutableArray<int> members, Func<int, bool> couldLead)
    {
        _ticksUnable = isUnable ? _ticksUnable + 1 : 0;
        if (_ticksToAttempt > 0)
        {
            _ticksToAttempt--;
            return null;
        }

        var target = Target(members, couldLead);
        if (target is not null)
        {
            _ticksToAttempt = TicksAfterAttempt;
        }

        return target;
    }

    /// <summary>Resets the timers. Called on each tick of a member that does not lead.</summary>
    public void Reset() => (_ticksToAttempt, _ticksUnable) = (TicksFirst, 0);

    private int? Target(ImmutableArray<int> members, Func<int, bool> couldLead)
    {
        var preferred = members[PreferredOf(group, members.Length)];
        if (preferred != self && couldLead(preferred))
        {
            return preferred;
        }

        if (_ticksUnable < TicksFirst)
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
