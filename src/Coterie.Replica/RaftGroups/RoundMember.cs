using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Replica.RaftGroups.StateMachine;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// One Raft member's side of the comparison of a group's members. It joins rounds, appends a round's mark if it leads, and refills
/// its rows on request. Thread-safe.
/// </summary>
/// <param name="changed">Called outside the lock when the member has new work.</param>
internal sealed class RoundMember(
    MemberContext member, RoundSnapshots snapshots, TimestampProposer stamps, MemberRestore restore, Action changed)
{
    /// <summary>Joins a round. Refused while rows are missing here, and while the group is being split.</summary>
    public ReplyStatus Begin(RoundBegin round, out RoundBegun begun)
    {
        var now = new CreationTime(member.Parts.Time.GetUtcNow().ToUnixTimeMilliseconds());
        using (member.Gate.Enter())
        {
            begun = new RoundBegun(member.Core.Role == RaftRole.Leader, now);
            var tables = member.Parts.GroupTables;
            var isSplitting = !member.Group.Roster.HasBegun || tables.DividedSince(member.Store.Group) is not null;
            if (member.IsStopped || isSplitting || tables.Epoch != round.Epoch)
            {
                return ReplyStatus.Stale;
            }

            if (member.IsClosed)
            {
                return ReplyStatus.Incomplete;
            }

            member.SetOutvoted(round.IsOutvoted);
            snapshots.Begin(round);
        }

        changed();
        return ReplyStatus.Ok;
    }

    /// <summary>Appends the round's mark to the log. Null if this member does not lead, or cannot append now.</summary>
    public RoundMark? TryMark(GroupRound round)
    {
        LogPosition position;
        using (member.Gate.Enter())
        {
            if (!snapshots.IsIn(round) || !stamps.TryProposeStamp(out position))
            {
                return null;
            }
        }

        changed();
        return new RoundMark(position.Index, position.Term);
    }

    /// <summary>Returns the snapshot for the request, which the caller must release. Null if there is none.</summary>
    /// <param name="isAwaited">True if there is none yet, because the mark is not applied here.</param>
    public RoundSnapshot? TryAcquire(in DigestRequest request, out bool isAwaited)
    {
        using (member.Gate.Enter())
        {
            isAwaited = snapshots.IsAwaited(request);
            return snapshots.TryAcquire(request);
        }
    }

    public void End(GroupRound round)
    {
        using (member.Gate.Enter())
        {
            if (snapshots.IsIn(round))
            {
                snapshots.End();
            }
        }
    }

    /// <summary>
    /// Starts to replace this member's rows. Returns false if the member is the leader: it must hand over the leadership first, because
    /// reads would otherwise wait for the refill.
    /// </summary>
    public bool TryRefill()
    {
        bool leads;
        using (member.Gate.Enter())
        {
            leads = member.Core.Role == RaftRole.Leader;
            member.SetOutvoted(leads);
            if (!leads)
            {
                restore.Refill();
            }
        }

        changed();
        return !leads;
    }
}
