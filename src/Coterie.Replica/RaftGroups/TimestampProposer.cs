using System.Numerics;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.StateMachine;
using Coterie.Replica.RaftGroups.Store;

namespace Coterie.Replica.RaftGroups;

/// <summary>Appends a timestamp-only entry when a leader is elected and when a member has fetched its rows. Tombstones are swept only up to the last applied
/// timestamp (<see cref="SweepPermits"/>), so without such an entry an idle group could never sweep fetched rows. Guarded by the member's lock.</summary>
internal sealed class TimestampProposer(MemberContext member)
{
    private ulong _fetching;
    private long _term;
    private bool _isWanted;

    /// <summary>True if this member leads and still has to propose a timestamp entry.</summary>
    public bool HasWork => _isWanted && member.Core.Role == RaftRole.Leader;

    /// <summary>Notes a sent message, to track which members were offered a snapshot.</summary>
    public void Sent(RaftMessage message) => _fetching |= message.Kind == RaftMessageKind.Snapshot ? 1UL << message.To : 0;

    public void Tick()
    {
        if (member.Core.Role != RaftRole.Leader)
        {
            return;
        }

        if (_term != member.Core.Term)
        {
            (_term, _fetching, _isWanted) = (member.Core.Term, 0, true);
        }

        for (var roster = _fetching; roster != 0; roster &= roster - 1)
        {
            var memberId = BitOperations.TrailingZeroCount(roster);
            if (member.Core.IsCaughtUp(memberId))
            {
                _fetching &= ~(1UL << memberId);
                _isWanted = true;
            }
        }

        _isWanted = _isWanted && !TryProposeStamp(out _);
    }

    /// <summary>Proposes a timestamp-only entry. Returns false if it was not appended.</summary>
    public bool TryProposeStamp(out LogPosition position) => TryPropose(static stamp => GroupCommand.Stamp(stamp), out position);

    /// <summary>Proposes an entry that is not a write. Returns false if it was not appended.</summary>
    /// <param name="command">Builds the entry's payload from its timestamp.</param>
    public bool TryPropose(Func<long, byte[]> command, out LogPosition position)
    {
        var stamp = member.Stamps.Next();
        if (member.Core.Propose(command(stamp), out position) != ProposeResult.Appended)
        {
            return false;
        }

        member.Stamps.Seen(stamp);
        return true;
    }
}
