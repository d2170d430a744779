using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Coterie.Raft;

/// <summary>A leader's state and logic (Raft §5.3; thesis §6.4, §3.10): follower progress, pending reads and leadership transfer.</summary>
internal sealed class Leadership
{
    private readonly int _self;
    private readonly long _term;
    private readonly RaftLog _log;
    private readonly RaftOptions _options;
    private readonly RaftRules _rules;
    private readonly Outbox _outbox;

    /// <summary>Invariant: an element is not null exactly for the other members of the latest membership, learners included.</summary>
    private readonly FollowerProgress?[] _followers = new FollowerProgress?[Membership.MembersMax];

    /// <summary>
    /// Invariant: the entries from this index on have the leader's term, and those before it have earlier terms. The leader raises the
    /// commit index only to this index or beyond.
    /// </summary>
    private readonly long _firstIndex;

    private ImmutableArray<int> _others = [];
    private int _ticksSinceHeartbeat;
    private int _ticksSinceCount;
    private int _ticksOfTransfer;

    /// <param name="firstIndex">The index of the empty entry that the leader appends when it is elected.</param>
    public Leadership(int self, long term, RaftLog log, long firstIndex, RaftOptions options, RaftRules rules, Outbox outbox)
    {
        _self = self;
        _term = term;
        _log = log;
        _options = options;
        _rules = rules;
        _outbox = outbox;
        _firstIndex = firstIndex;
        Reads = new ReadRounds(self, log, rules);
        MembersChanged();
    }

    public ReadRounds Reads { get; }

    /// <summary>The target of the leadership transfer in progress, or null. No entries are appended during a transfer.</summary>
    public int? TransferTarget { get; private set; }

    /// <summary>True once the leader has committed an entry of its own term, and so knows all committed entries (Raft §8).</summary>
    public bool KnowsCommitted => _log.Committed >= _firstIndex || !_rules.ReadsAwaitAnEntryOfTheTerm;

    /// <summary>True if the leader's own removal from the group is committed, so it must step down (thesis §4.2.2).</summary>
    public bool IsRemoved => !_log.Membership.IsVoter(_self) && _log.IsMembershipCommitted && _rules.RemovedLeadersStop;

    /// <summary>True if a membership change may be appended: earlier changes and an entry of this term are committed.</summary>
    public bool MayChangeMembers =>
        (_log.IsMembershipCommitted || !_rules.ChangesOneByOne) && (_log.Committed >= _firstIndex || !_rules.ChangesAwaitAnEntryOfTheTerm);

    /// <summary>
    /// Returns false if no majority replied within an election timeout. The leader must then step down, since another member may have been
    /// elected (thesis §6.2).
    /// </summary>
    /// <param name="writeTicks">
    /// How long this member's disk writes take. A follower replies after its running write and the next, and its disk may be as slow.
    /// </param>
    public bool Tick(int writeTicks)
    {
        if (TransferTarget is not null && ++_ticksOfTransfer >= _options.ElectionTicks)
        {
            TransferTarget = null;
        }

        if (++_ticksSinceCount >= Math.Max(_options.ElectionTicks, 4L * writeTicks))
        {
            _ticksSinceCount = 0;
            if (!HasQuorum() && _rules.StepsDownWithoutMajority)
            {
                return false;
            }
        }

        if (++_ticksSinceHeartbeat >= _options.HeartbeatTicks)
        {
            SendHeartbeats();
        }

        return true;
    }

    public void SendHeartbeats()
    {
        _ticksSinceHeartbeat = 0;
        foreach (var member in _others)
        {
            SendHeartbeat(member);
        }
    }

    /// <summary>Sends each follower the entries that it is missing, as far as flow control allows.</summary>
    public void SendEntries()
    {
        foreach (var member in _others)
        {
            SendEntries(member);
        }
    }

    public void OnAppendReply(RaftMessage reply)
    {
        if (RecordReply(reply) is not { } follower)
        {
            return;
        }

        if (reply.IsRejected)
        {
            if (follower.OnRejected(reply.Refused, LastPossibleMatch(reply.Position)))
            {
                SendEntries(reply.From);
            }

            return;
        }

        if (IsOfOtherHistory(reply.Position))
        {
            // Send the entry that shows it to the follower; see RaftCore.DisputedLeader.
            follower.ProbeWith(Math.Min(reply.Position.Index, _log.LastIndex));
            SendEntries(reply.From);
            return;
        }

        follower.Accepted(reply.Position.Index);
        follower.IsRestoring &= follower.Match < _log.Committed;
        SendEntries(reply.From);
        if (follower.Match == _log.LastIndex && _log.Committed == _log.LastIndex)
        {
            // This follower acknowledged the entries after they were committed, so it has not been told the new commit index.
            SendHeartbeat(reply.From);
        }

        if (TransferTarget == reply.From)
        {
            TryCompleteTransfer();
        }
    }

    public void OnHeartbeatReply(RaftMessage reply)
    {
        if (RecordReply(reply) is not { } follower)
        {
            return;
        }

        if (!reply.IsPassive)
        {
            Reads.Answered(reply.From, reply.Round);
        }

        follower.OnHeartbeatReply();
        SendEntries(reply.From);
    }

    /// <summary>
    /// Commits the highest index that is durable on a majority, if that entry is of this term; earlier entries commit with it (Raft
    /// §5.4.2). Returns true if the commit index advanced.
    /// </summary>
    public bool TryCommit()
    {
        var counting = _rules.LearnersCountForNothing ? _log.Membership.Voters : _log.Membership.Everyone;
        Span<long> indexes = stackalloc long[counting.Length];
        for (var i = 0; i < indexes.Length; i++)
        {
            indexes[i] = CountedOf(counting[i]);
        }

        var common = Quorum.CommonTo(indexes);
        if (common <= _log.Committed || !_log.TryTermOf(common, out var term) || (term != _term && _rules.CountsCopiesOfItsOwnTermOnly))
        {
            return false;
        }

        _log.Commit(common);
        if (common == _log.LastIndex)
        {
            BroadcastCommitIndex();
        }

        return true;
    }

    /// <summary>
    /// Sends the new commit index at once to followers that have all entries, instead of with the next heartbeat. The other followers
    /// receive it with their missing entries.
    /// </summary>
    private void BroadcastCommitIndex()
    {
        foreach (var member in _others)
        {
            if (_followers[member] is { State: ProgressState.Stream } follower && follower.Next > _log.LastIndex)
            {
                SendHeartbeat(member);
            }
        }
    }

    /// <summary>Returns the member's last durable index for commit counting; 0 if the member is passive or unknown.</summary>
    private long CountedOf(int member) => member == _self ? _log.Stable
        : _followers[member] is not { } follower || (follower.IsPassive && _rules.PassiveCountsForNothing) ? 0
        : follower.Match;

    /// <summary>Begins the next round of read confirmations. Returns false if no round can begin.</summary>
    public bool TryBeginReads()
    {
        if (!KnowsCommitted || !Reads.TryBegin(_log.Committed))
        {
            return false;
        }

        SendHeartbeats();
        return true;
    }

    public bool IsCaughtUp(int member) =>
        _followers[member] is { State: ProgressState.Stream, IsPassive: false } follower && follower.Match >= _log.Committed;

    /// <summary>The members, this one included, that have the entry on disk and count toward a quorum, as a bit for each.</summary>
    public ulong MembersWith(long index) =>
        _log.Membership.Everyone.Where(member => CountedOf(member) >= index).Aggregate(0UL, static (all, member) => all | (1UL << member));

    public long? RestoredUpTo(int member) => _followers[member] is { IsRestoring: true } follower
        ? follower.State == ProgressState.Snapshot ? follower.Next - 1 : follower.Match
        : null;

    public void TransferLeadership(int member)
    {
        if (_followers[member] is not { } follower)
        {
            return;
        }

        TransferTarget = member;
        _ticksOfTransfer = 0;
        if (follower.State == ProgressState.Probe)
        {
            follower.ProbeAgain();
        }

        SendEntries(member);
        TryCompleteTransfer();
    }

    /// <summary>Applies a membership change: starts replicating to new members and stops sending to removed ones.</summary>
    public void MembersChanged()
    {
        _others = _log.Membership.Everyone.Remove(_self);
        for (var member = 0; member < _followers.Length; member++)
        {
            _followers[member] = _others.Contains(member) ? _followers[member] ?? new FollowerProgress(_log.LastIndex + 1) { IsActive = true } : null;
        }

        if (TransferTarget is { } target && !_log.Membership.IsVoter(target))
        {
            TransferTarget = null;
        }
    }

    /// <summary>
    /// Steps down: broadcasts the commit index and asks a caught-up voter to campaign at once, so that the group need not wait for an
    /// election timeout.
    /// </summary>
    public void Leave()
    {
        SendHeartbeats();
        if (_log.Membership.Voters.FirstOrDefault(IsCaughtUp, _self) is var next && next != _self)
        {
            _outbox.AtOnce.Add(_outbox.Message(RaftMessageKind.TimeoutNow, next));
        }
    }

    /// <summary>Resets the progress of a member that has lost its disk.</summary>
    public void Forget(int member)
    {
        if (_rules.ResetsProgressAfterDiskLoss)
        {
            _followers[member]?.Forget();
        }
    }

    private void TryCompleteTransfer()
    {
        if (TransferTarget is { } target && _followers[target] is { IsPassive: false } follower && follower.Match == _log.LastIndex)
        {
            _outbox.AtOnce.Add(_outbox.Message(RaftMessageKind.TimeoutNow, target));
        }
    }

    private bool HasQuorum()
    {
        var active = 1UL << _self;
        foreach (var member in _others)
        {
            var follower = _followers[member]!;
            active |= follower is { IsActive: true, IsPassive: false } ? 1UL << member : 0;
            follower.IsActive = false;
        }

        return _log.Membership.IsMajority(active);
    }

    /// <summary>Marks the sender of a reply as active and returns its progress; null if it is not a member.</summary>
    private FollowerProgress? RecordReply(RaftMessage reply)
    {
        if (_followers[reply.From] is not { } follower)
        {
            return null;
        }

        follower.IsActive = true;
        if (reply.IsPassive && !follower.IsPassive)
        {
            Forget(reply.From);
        }

        follower.IsPassive = reply.IsPassive;
        return follower;
    }

    /// <summary>Whether a follower has acknowledged an entry that this log never had. Versions before 0.12.0 may send term 0.</summary>
    private bool IsOfOtherHistory(LogPosition position) =>
        position.Index > _log.LastIndex || (position.Term != 0 && position.Index >= _log.Before.Index && !_log.Has(position));

    /// <summary>Returns the last index at which this log can match a follower's, given the position that the follower suggested in its rejection. Entries with
    /// a higher term than that position cannot match, so all of them are skipped (Raft §5.3, last paragraphs).</summary>
    private long LastPossibleMatch(LogPosition hint)
    {
        var index = Math.Min(hint.Index, _log.LastIndex);
        while (index > _log.Before.Index && _log[index].Term > hint.Term)
        {
            index--;
        }

        return index;
    }

    private void SendEntries(int member)
    {
        var follower = _followers[member]!;
        while (follower.CanSend(_options.InFlightMax))
        {
            var before = follower.Next - 1;
            var isProbe = follower.State == ProgressState.Probe;
            if (follower.Next > _log.LastIndex && !(isProbe && follower.Match < _log.LastIndex))
            {
                return;
            }

            if (!_log.TryTermOf(before, out var term))
            {
                // The needed entries were compacted. Offer a snapshot at the compaction point, which is already applied and so can be served at once.
                var position = _log.Before;
                follower.AwaitSnapshot(position.Index);
                _outbox.AtOnce.Add(_outbox.Message(RaftMessageKind.Snapshot, member) with { Position = position, Membership = _log.MembershipAt(position.Index), Commit = _log.Committed });
                return;
            }

            var entries = _log.From(follower.Next, _log.LastIndex, _options.MessageBytesMax).ToArray();
            follower.Sent(entries.Length);
            _outbox.AtOnce.Add(_outbox.Message(RaftMessageKind.Append, member) with
            {
                Position = new LogPosition(before, term),
                Commit = _log.Committed,
                Entries = ImmutableCollectionsMarshal.AsImmutableArray(entries),
            });
        }
    }

    private void SendHeartbeat(int member)
    {
        var follower = _followers[member]!;
        if (follower.State == ProgressState.Snapshot)
        {
            // Repeat the snapshot offer with each heartbeat, in case it was lost. A follower that already has the snapshot's state acknowledges it.
            var position = SnapshotPosition(follower);
            _outbox.AtOnce.Add(_outbox.Message(RaftMessageKind.Snapshot, member) with
            {
                Position = position,
                Membership = _log.MembershipAt(position.Index),
                Commit = _log.Committed,
                Round = Reads.Round,
            });
            return;
        }

        _outbox.AtOnce.Add(_outbox.Message(RaftMessageKind.Heartbeat, member) with { Commit = CommitFor(follower), Round = Reads.Round });
    }

    private long CommitFor(FollowerProgress follower) => _rules.HeartbeatsCommitWhatMatchesOnly ? Math.Min(follower.Match, _log.Committed) : _log.Committed;

    private LogPosition SnapshotPosition(FollowerProgress follower)
    {
        var index = follower.Next - 1;
        if (_log.TryTermOf(index, out var term))
        {
            return new LogPosition(index, term);
        }

        // The log has been compacted further since the snapshot was offered.
        follower.AwaitSnapshot(_log.Before.Index);
        return _log.Before;
    }
}
