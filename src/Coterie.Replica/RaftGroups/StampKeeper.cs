using System.Numerics;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Sees to it that a stamp comes into the log behind everything that a member has fetched: what was deleted is swept up to the last stamp that is applied (<see cref="SweepPermits"/>), and in a group to which nobody
/// writes any more there would be none. So one that leads puts one there when it begins, and when a member has come by its rows. Guarded by the member's lock.
/// </summary>
internal sealed class StampKeeper(MemberContext member)
{
    private ulong _fetching;
    private long _term;
    private bool _isWanted;

    /// <summary>A stamp is to come.</summary>
    public bool HasWork => _isWanted && member.Core.Role == RaftRole.Leader;

    /// <summary>This member has sent a message.</summary>
    public void Sent(RaftMessage message) => _fetching |= message.Kind == RaftMessageKind.Snapshot ? 1UL << message.To : 0;

    public void Tick()
    {
        if (member.Core.Role != RaftRole.Leader || !member.Parts.GroupTables.MayChange)
        {
            return;
        }

        if (_term != member.Core.Term)
        {
            (_term, _fetching, _isWanted) = (member.Core.Term, 0, true);
        }

        for (var seats = _fetching; seats != 0; seats &= seats - 1)
        {
            var seat = BitOperations.TrailingZeroCount(seats);
            if (member.Core.IsCaughtUp(seat))
            {
                _fetching &= ~(1UL << seat);
                _isWanted = true;
            }
        }

        _isWanted = _isWanted && !TryPropose(static stamp => GroupCommand.Stamp(stamp));
    }

    /// <summary>Puts an entry that is no write into the log.</summary>
    /// <param name="command">Of its stamp.</param>
    public bool TryPropose(Func<long, byte[]> command)
    {
        var stamp = member.Stamps.Next();
        if (member.Core.Propose(command(stamp), out _) != ProposeResult.Appended)
        {
            return false;
        }

        member.Stamps.Seen(stamp);
        return true;
    }
}
