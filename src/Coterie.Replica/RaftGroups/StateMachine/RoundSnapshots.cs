using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>
/// Takes the snapshot for a round of a comparison: the tables with all entries up to the round's mark, and none after it. The mark is the
/// first timestamp-only entry after the round has begun. A member has one round at a time. Guarded by the member's lock.
/// </summary>
/// <remarks>
/// After a restart or a fetch of the group's rows, the tables can be ahead of the applied index. That does no harm: a restart or a fetch
/// ends the current round, and the tables are never ahead of a mark that was proposed after the round began here. See
/// docs/decisions/0047-comparing-raft-members.md.
/// </remarks>
internal sealed class RoundSnapshots(MemberContext member)
{
    private RoundBegin? _round;
    private long _begunAt;
    private RoundMark? _mark;
    private RoundSnapshot? _snapshot;

    /// <summary>True during a round. The member then needs ticks, which end a round that was abandoned.</summary>
    public bool HasWork => _round is not null;

    public bool IsIn(GroupRound round) => _round?.Round == round;

    /// <summary>Begins a round. It replaces any current round, because the node that ran that round may have died.</summary>
    public void Begin(RoundBegin round)
    {
        End();
        (_round, _begunAt) = (round, member.Parts.Time.GetTimestamp());
    }

    public void End()
    {
        _snapshot?.Release();
        (_round, _mark, _snapshot) = (null, null, null);
    }

    public void Tick()
    {
        if (HasWork && member.Parts.Time.GetElapsedTime(_begunAt) > GroupRound.Lifetime)
        {
            End();
        }
    }

    /// <summary>
    /// Looks for the round's mark among newly committed entries. Returns how many of the entries may be applied in one write: those up to
    /// and including the mark, or all of them if it is not among them.
    /// </summary>
    public int FindMark(List<RaftEntry> entries)
    {
        var at = HasWork && _mark is null
            ? entries.FindIndex(static entry => entry.Kind == RaftEntryKind.Command && GroupCommand.IsStamp(entry.Payload.Span))
            : -1;
        if (at < 0)
        {
            return entries.Count;
        }

        _mark = new RoundMark(entries[at].Index, entries[at].Term);
        return at + 1;
    }

    /// <summary>Whether the entry at this index must wait until the snapshot is taken.</summary>
    public bool HoldsBack(long index) => _snapshot is null && index > _mark?.Index;

    /// <summary>Takes the snapshot if the tables have reached the mark. Returns true if it did.</summary>
    public bool TryTake(long applied)
    {
        if (_round is not { } round || _snapshot is not null || _mark is not { } mark || mark.Index != applied)
        {
            return false;
        }

        var now = new CreationTime(member.Parts.Time.GetUtcNow().ToUnixTimeMilliseconds());
        _snapshot = new RoundSnapshot(member.Parts.Engine.OpenSnapshot(), round.Epoch, now);
        return true;
    }

    /// <summary>Whether the snapshot for the request may still be taken.</summary>
    public bool IsAwaited(in DigestRequest request) =>
        IsIn(request.Round) && _snapshot is null && (_mark is null || _mark == request.Mark);

    /// <summary>Returns the snapshot for the request, which the caller must release. Null if there is none.</summary>
    public RoundSnapshot? TryAcquire(in DigestRequest request) =>
        IsIn(request.Round) && _mark == request.Mark ? _snapshot?.Acquire() : null;
}

/// <summary>A round's snapshot. It counts its users, because a round can end while a page is being read.</summary>
/// <param name="epoch">The epoch of the round.</param>
/// <param name="takenAt">The time by this node's clock. Sweeps have removed nothing that was live then.</param>
internal sealed class RoundSnapshot(IEngineSnapshot store, Epoch epoch, CreationTime takenAt)
{
    private int _users = 1;

    public IEngineSnapshot Store => store;

    public Epoch Epoch => epoch;

    public CreationTime TakenAt => takenAt;

    public RoundSnapshot Acquire()
    {
        Interlocked.Increment(ref _users);
        return this;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            store.Dispose();
        }
    }
}
