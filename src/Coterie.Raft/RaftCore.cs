namespace Coterie.Raft;

/// <summary>
/// One member of a Raft group (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014; extensions from Ongaro's
/// thesis), as a pure state machine without clock, disk or network, like etcd's. Messages and ticks go in; <see cref="TryGetReady"/>
/// returns what to write, send and apply. Not thread-safe.
/// </summary>
/// <remarks>
/// Safety: a member votes once per term, only for a log at least as up to date as its own, and replies only when the vote is durable. A
/// leader commits by counting copies of entries of its own term only. A member uses the latest membership in its own log, committed or not.
/// Members change one at a time, so old and new majorities overlap (thesis §4.1), and joint consensus (§4.3) is not needed.
/// </remarks>
public sealed class RaftCore
{
    private readonly int _self;
    private readonly RaftOptions _options;
    private readonly Outbox _outbox;
    private readonly ElectionTimer _timer;
    private readonly Following _following;
    private readonly DiskWriteTracker _disk;
    private readonly List<long> _refusedReads = [];

    /// <summary>Invariant: not null exactly while the role is leader. It never outlasts its term.</summary>
    private Leadership? _leadership;

    /// <summary>Invariant: not null exactly while the role is pre-candidate or candidate.</summary>
    private Candidacy? _candidacy;

    private int? _leader;

    /// <param name="self">This member's index.</param>
    /// <param name="state">The term and vote read from disk.</param>
    /// <param name="log">The log from disk, including the membership. A non-member follows the leader until an entry adds it.</param>
    /// <param name="random">Randomizes election timeouts.</param>
    public RaftCore(int self, HardState state, RaftLog log, RaftOptions options, Random random)
    {
        Check.That(self is >= 0 and < Membership.MembersMax);
        _self = self;
        _options = options;
        _timer = new ElectionTimer(options, random);
        Term = state.Term;
        Vote = state.Vote;
        Log = log;
        _outbox = new Outbox(self) { Term = state.Term };
        _disk = new DiskWriteTracker(log, state);
        _following = new Following(log, _outbox);
        _timer.Restart();
    }

    public RaftRole Role { get; private set; }

    /// <summary>The latest term that this member has entered.</summary>
    /// <remarks>Invariant: it never decreases. Another member's request for a pre-vote does not raise it.</remarks>
    public long Term { get; private set; }

    /// <summary>The member that this one voted for in the current term, or <see cref="HardState.Nobody"/>.</summary>
    /// <remarks>Invariant: once cast, it stays until the term rises. The reply that grants it is sent only after it is durable.</remarks>
    public int Vote { get; private set; }

    /// <summary>The leader of the current term; null if this member knows of none.</summary>
    public int? Leader => Role == RaftRole.Leader ? _self : _leader;

    public RaftLog Log { get; }

    /// <summary>
    /// The leader of this term, if its log is of another history than this member's. Its messages are then ignored, so it gets no
    /// acknowledgement. If it commits an entry even so, a majority shares its history, and the owner must discard this member's log.
    /// </summary>
    public int? DisputedLeader { get; private set; }

    /// <summary>True if this member lost its disk and may have forgotten its votes and acknowledgements. It follows the leader, but neither votes nor counts
    /// toward a quorum. The code that drives this core sets the flag, and clears it with <see cref="EndPassive"/>.</summary>
    public bool IsPassive
    {
        get => _outbox.IsPassive;
        set
        {
            _outbox.IsPassive = value;
            _following.HasForgotten |= value;
        }
    }

    /// <summary>
    /// Whether this member should lead only if no other can. It then campaigns last, and steps down if a transfer times out, because its
    /// heartbeats would keep the others from electing a leader.
    /// </summary>
    public bool AvoidsLeading { get; set; }

    internal RaftRules Rules
    {
        get;
        init
        {
            field = value;
            _following.Rules = value;
        }
    } = RaftRules.All;

    /// <summary>True if this member is the leader and knows every entry that earlier leaders committed.</summary>
    public bool KnowsCommitted => _leadership is { KnowsCommitted: true };

    /// <summary>Advances the election and heartbeat timers by one tick of the owner's clock.</summary>
    public void Tick()
    {
        _disk.Tick();
        if (_leadership is { } leadership)
        {
            var wasTransferring = leadership.TransferTarget is not null;
            if (!leadership.Tick(_disk.WriteTicks) || (AvoidsLeading && wasTransferring && leadership.TransferTarget is null))
            {
                Follow(Term, null);
            }

            return;
        }

        if (_timer.Tick(AvoidsLeading) && MayCampaign)
        {
            Campaign(isTransfer: false);
        }
    }

    /// <summary>
    /// Reports a lost connection to a member. If that is the leader, an election begins within a few ticks instead of a full timeout. A
    /// healthy leader is unaffected, because members that still receive its messages refuse to vote.
    /// </summary>
    public void Suspect(int member)
    {
        if (_leader == member && Role == RaftRole.Follower)
        {
            _timer.ExpireSoon();
        }
    }

    /// <summary>Begins an election within a few ticks. For a new group, which has no leader to wait for.</summary>
    public void CampaignSoon()
    {
        if (Leader is null && Role == RaftRole.Follower)
        {
            _timer.ExpireSoon();
        }
    }

    /// <summary>Appends a command, if this member leads.</summary>
    public ProposeResult Propose(ReadOnlyMemory<byte> payload, out LogPosition position)
    {
        position = default;
        if (_leadership is not { } leadership)
        {
            return ProposeResult.NotLeader;
        }

        if (leadership.TransferTarget is not null || Log.UncommittedBytes > _options.UncommittedBytesMax)
        {
            return ProposeResult.Busy;
        }

        position = Append(RaftEntryKind.Command, payload);
        return ProposeResult.Appended;
    }

    /// <summary>
    /// Adds a learner, promotes a caught-up learner or removes a member, if this member leads. A change takes effect at once; the next must
    /// wait for its commit. A leader that removes itself leads until that is committed (thesis §4.2.2).
    /// </summary>
    /// <param name="role">A different role. Only a learner can become a voter (thesis §4.2.1), and one voter must remain.</param>
    /// <returns><see cref="ProposeResult.Busy"/> also if the learner has not caught up.</returns>
    public ProposeResult ChangeMember(int member, MemberRole role, out LogPosition position)
    {
        position = default;
        if (_leadership is not { } leadership)
        {
            return ProposeResult.NotLeader;
        }

        var before = Log.Membership.RoleOf(member);
        Check.That(before != role && (role != MemberRole.Voter || before == MemberRole.Learner), "a member learns before it votes");
        if (leadership.TransferTarget is not null || !leadership.MayChangeMembers || (role == MemberRole.Voter && !leadership.IsCaughtUp(member)))
        {
            return ProposeResult.Busy;
        }

        position = Append(RaftEntryKind.Membership, Log.Membership.With(member, role).Encode());
        leadership.MembersChanged();
        return ProposeResult.Appended;
    }

    /// <summary>
    /// Requests a linearizable read, which is later confirmed with its read index or refused. Returns false if this member is not the
    /// leader or too many reads are pending.
    /// </summary>
    public bool TryRead(long id)
    {
        if (_leadership is not { } leadership || leadership.Reads.Count >= _options.PendingReadsMax)
        {
            return false;
        }

        leadership.Reads.Add(id);
        return true;
    }

    /// <summary>
    /// True if this member leads and the given one could take over at once: it has all committed entries on disk and keeps up with new
    /// ones.
    /// </summary>
    public bool IsCaughtUp(int member) => _leadership?.IsCaughtUp(member) ?? false;

    /// <summary>True if this member leads, and another member may still need the entry.</summary>
    public bool IsNeededByFollower(long index) =>
        _leadership?.MembersWith(index) is { } holders && Log.Membership.Everyone.Any(member => (holders >> member & 1) == 0);

    /// <summary>True if this member leads, and the entry is on a majority of the voters that would remain without the given one.</summary>
    public bool IsOnMajorityWithout(int member, long index) =>
        _leadership is { } leadership && Log.Membership.With(member, MemberRole.None).IsMajority(leadership.MembersWith(index));

    /// <summary>
    /// The index after which a member needs this leader's entries, if it fetches a snapshot or still catches up from one; otherwise null.
    /// If those entries are compacted meanwhile, the member must fetch another snapshot.
    /// </summary>
    public long? RestoredUpTo(int member) => _leadership?.RestoredUpTo(member);

    /// <summary>Transfers leadership to a member once it has the whole log.</summary>
    /// <remarks>If that fails, this member keeps leading, unless it <see cref="AvoidsLeading"/>.</remarks>
    public void TransferLeadership(int member)
    {
        if (_leadership is { TransferTarget: null } leadership && member != _self && Log.Membership.IsVoter(member))
        {
            leadership.TransferLeadership(member);
        }
    }

    /// <summary>Reports that the last write handed to the owner is durable.</summary>
    public void Written()
    {
        _disk.Written();
        if (Role == RaftRole.Candidate && _disk.State == new HardState(Term, Vote) && _candidacy is { IsWon: true })
        {
            Won();
        }

        Commit();
    }

    /// <summary>Reports that a snapshot at or after the position is durable. The disk write that stored the snapshot must also have reset the on-disk log to
    /// start after the position. It may keep later entries only if the log contained the entry at that exact position. No other disk write may be in flight or
    /// be started until this call.</summary>
    /// <param name="position">The position given by <see cref="RaftReady.Fetch"/>.</param>
    public void Restored(LogPosition position)
    {
        Check.That(!_disk.IsWriting, "the log on the disk begins anew between two writes");
        _following.Restored(position, Role == RaftRole.Follower ? _leader : null);
    }

    /// <summary>Discards the acknowledgements of a member that has lost its disk. Call this when that member asks for the current term in order to rejoin,
    /// before replying to it; see <see cref="EndPassive"/>.</summary>
    public void Forget(int member) => _leadership?.Forget(member);

    /// <summary>Reports that the snapshot could not be fetched. The leader will offer it again.</summary>
    public void FetchFailed() => _following.FetchFailed();

    /// <summary>Lets this member vote and count toward quorums again after a disk loss. It never again votes in <paramref name="highestTerm"/> or earlier, the
    /// only terms in which it can have made promises that it has forgotten.</summary>
    /// <remarks>Preconditions: (1) Every other member has called <see cref="Forget"/> and then reported its term. (2) One of those members led in the highest
    /// reported term, with <see cref="KnowsCommitted"/> true. (3) That leader's committed entries are durable here. (4) No message from before the disk loss
    /// can arrive after the reports.
    /// On disk this member stays passive until the next write, which makes the term and the vote durable.</remarks>
    public void EndPassive(long highestTerm)
    {
        IsPassive = false;
        if (highestTerm > Term)
        {
            Follow(highestTerm, null);
        }

        if (Role == RaftRole.Follower && Vote == HardState.Nobody && Rules.SpendsForgottenVotes)
        {
            // This member may have voted in this term before it lost its disk, so treat the vote as used.
            Vote = _self;
        }
    }

    /// <summary>
    /// Makes this member the only voter without the group's agreement, so that it commits its whole log. Committed entries that it lacks
    /// are lost, so every other member must discard its state. Appends nothing if the log has reached the term already.
    /// </summary>
    /// <param name="term">A term above any that the group has had.</param>
    public void ContinueAlone(long term)
    {
        IsPassive = false;
        if (Log.Last.Term < term)
        {
            Follow(Math.Max(term, Term + 1), null);
            Vote = _self;
            Append(RaftEntryKind.Membership, Membership.Only(_self).Encode());
            CampaignSoon();
        }
    }

    public void Step(RaftMessage message)
    {
        // Accept messages from non-members too: this member may not know the latest membership (thesis §4.1).
        Check.That(message.To == _self && message.From != _self);
        if (message.Term > Term && !TryCatchUpTerm(message))
        {
            return;
        }

        if (message.Term < Term)
        {
            RejectStaleTerm(message);
            return;
        }

        switch (message.Kind)
        {
            case RaftMessageKind.PreVote or RaftMessageKind.Vote:
                OnVoteRequest(message);
                break;
            case RaftMessageKind.PreVoteReply or RaftMessageKind.VoteReply:
                OnVoteReply(message);
                break;
            case RaftMessageKind.Append or RaftMessageKind.Heartbeat or RaftMessageKind.Snapshot:
                OnLeaderMessage(message);
                break;
            case RaftMessageKind.AppendReply:
                _leadership?.OnAppendReply(message);
                Commit();
                break;
            case RaftMessageKind.HeartbeatReply:
                _leadership?.OnHeartbeatReply(message);
                break;
            case RaftMessageKind.TimeoutNow when Role == RaftRole.Follower && message.From == _leader && MayCampaign:
                Campaign(isTransfer: true);
                break;
        }
    }

    /// <summary>Fills the output with what the owner must write, send and apply. Returns false if there is nothing to do.</summary>
    public bool TryGetReady(RaftReady output)
    {
        output.Clear();
        if (_leadership is { } leadership)
        {
            leadership.SendEntries();
            do
            {
                leadership.Reads.TakeConfirmed(output.Reads);
            }
            while (leadership.TryBeginReads());
        }

        Move(_outbox.AtOnce, output.Send);
        Move(_refusedReads, output.RefusedReads);
        output.Fetch = _following.TakeFetch();
        if (!_following.IsFetching && Log.Applied < Log.Committed)
        {
            output.Committed.AddRange(Log.From(Log.Applied + 1, Log.Committed, _options.ApplyBytesMax));
            Log.SetApplied(output.Committed[^1].Index);
        }

        if (!_disk.IsWriting)
        {
            output.Write = _disk.TakeWrite(new HardState(Term, Vote));
            Move(_outbox.AfterWrite, output.Write is null ? output.Send : output.SendAfterWrite);
        }

        return !output.IsEmpty;
    }

    private static void Move<T>(List<T> from, List<T> to)
    {
        to.AddRange(from);
        from.Clear();
    }

    /// <summary>Handles a message from a later term. Returns false if the message needs no further processing.</summary>
    private bool TryCatchUpTerm(RaftMessage message)
    {
        var isVote = message.Kind is RaftMessageKind.PreVote or RaftMessageKind.Vote;
        if (isVote && !message.IsTransfer && HasLiveLeader())
        {
            // Ignore the vote request while the leader is alive, so that a member that merely lost contact cannot depose it (thesis §4.2.3).
            return false;
        }

        if (message.Kind == RaftMessageKind.PreVote || (message.Kind == RaftMessageKind.PreVoteReply && !message.IsRejected))
        {
            if (message.Kind == RaftMessageKind.PreVote)
            {
                OnVoteRequest(message);
            }
            else if (Role == RaftRole.PreCandidate && message.Term == Term + 1)
            {
                OnVoteReply(message);
            }

            return false;
        }

        Follow(message.Term, message.Kind is RaftMessageKind.Append or RaftMessageKind.Heartbeat or RaftMessageKind.Snapshot ? message.From : null);
        return true;
    }

    /// <summary>Whether this member may start an election: it is a voter, or the entry that removes it is uncommitted. In the second case a majority may lack
    /// that entry, so this member may be the only one whose log is recent enough to win (thesis §4.2.2).</summary>
    private bool MayCampaign => !IsPassive &&
        (Log.Membership.IsVoter(_self) || (!Log.IsMembershipCommitted && Log.PreviousMembership?.IsVoter(_self) == true) || !Rules.OnlyVotersCampaign);

    private void Commit()
    {
        if (_leadership is { } leadership)
        {
            leadership.TryCommit();
            if (leadership.IsRemoved)
            {
                leadership.Leave();
                Follow(Term, null);
            }
        }
    }

    private bool HasLiveLeader() => Role == RaftRole.Leader || (_leader is not null && _timer.IsFresh);

    private void RejectStaleTerm(RaftMessage message)
    {
        switch (message.Kind)
        {
            case RaftMessageKind.Append or RaftMessageKind.Heartbeat or RaftMessageKind.Snapshot:
                // The sender leads an earlier term: it was replaced, or this member raised its term without a new leader. Reply with the current term.
                Reply(RaftMessageKind.AppendReply, message.From, rejected: true, _outbox.AfterWrite);
                break;
            case RaftMessageKind.PreVote:
                Reply(RaftMessageKind.PreVoteReply, message.From, rejected: true, _outbox.AfterWrite);
                break;
        }
    }

    private void OnVoteRequest(RaftMessage message)
    {
        var isPreVote = message.Kind == RaftMessageKind.PreVote;
        var isFree = isPreVote ? message.Term > Term && YieldsTo(message) : Vote == message.From || (Vote == HardState.Nobody && Leader is null) || !Rules.VotesOnceATerm;
        var isComplete = message.Position.IsUpToDateWith(Log.Last) || !Rules.VotesForCompleteLogsOnly;
        var isGranted = isFree && isComplete && !(IsPassive && Rules.PassiveCountsForNothing);
        if (isPreVote)
        {
            if (isGranted && Role == RaftRole.PreCandidate)
            {
                (Role, _candidacy) = (RaftRole.Follower, null);
            }

            _outbox.AfterWrite.Add(_outbox.Message(RaftMessageKind.PreVoteReply, message.From) with { Term = isGranted ? message.Term : Term, IsRejected = !isGranted });
            return;
        }

        if (isGranted)
        {
            Vote = message.From;
            _timer.Restart();
        }

        Reply(RaftMessageKind.VoteReply, message.From, !isGranted, _outbox.AfterWrite);
    }

    /// <summary>Whether this member may grant the sender's pre-vote despite its own candidacy. If both are pre-candidates with equal logs, only the member with
    /// the lower index gets the other's pre-vote. Otherwise both would start an election and split the vote.</summary>
    private bool YieldsTo(RaftMessage message) => Role != RaftRole.PreCandidate || message.Position != Log.Last || message.From < _self;

    private void OnVoteReply(RaftMessage message)
    {
        if (_candidacy is not { } candidacy || (message.IsPassive && Rules.PassiveCountsForNothing) || !candidacy.TryCount(message))
        {
            return;
        }

        if (candidacy.IsWon)
        {
            Won();
        }
        else if (candidacy.IsLost)
        {
            Follow(Term, null);
        }
    }

    private void OnLeaderMessage(RaftMessage message)
    {
        Check.That(Role != RaftRole.Leader, "one leader a term (Raft §5.2)");
        if (DisputedLeader is not null || _following.Contradicts(message))
        {
            DisputedLeader = message.From;
            return;
        }

        if (Role != RaftRole.Follower)
        {
            Follow(Term, message.From);
        }

        _leader = message.From;
        _timer.Restart();
        _following.OnLeaderMessage(message);
    }

    private void Campaign(bool isTransfer)
    {
        _leader = null;
        StartVoteRound(isPreVote: !isTransfer && Rules.UsesPreVote, isTransfer);
    }

    private void StartVoteRound(bool isPreVote, bool isTransfer)
    {
        _timer.Restart();
        Role = isPreVote ? RaftRole.PreCandidate : RaftRole.Candidate;
        if (!isPreVote)
        {
            EnterTerm(Term + 1, _self);
        }

        _candidacy = new Candidacy(_self, isPreVote ? Term + 1 : Term, isPreVote, Log, _outbox);
        _candidacy.RequestVotes(isTransfer);

        // A sole voter wins the pre-vote at once, but its real vote counts only when it is durable.
        if (isPreVote && _candidacy.IsWon)
        {
            Won();
        }
    }

    private void Won()
    {
        if (Role == RaftRole.PreCandidate)
        {
            StartVoteRound(isPreVote: false, isTransfer: false);
            return;
        }

        Role = RaftRole.Leader;
        _candidacy = null;
        _leadership = new Leadership(_self, Term, Log, Log.LastIndex + 1, _options, Rules, _outbox);
        Append(RaftEntryKind.Empty, ReadOnlyMemory<byte>.Empty);
        _leadership.SendHeartbeats();
    }

    private void Follow(long term, int? leader)
    {
        if (_leadership is { } leadership)
        {
            _refusedReads.AddRange(leadership.Reads.All());
            _leadership = null;
        }

        if (term > Term)
        {
            EnterTerm(term, HardState.Nobody);
        }

        Role = RaftRole.Follower;
        _candidacy = null;
        _leader = leader;
        _timer.Restart();
    }

    private void EnterTerm(long term, int vote)
    {
        Term = term;
        Vote = vote;
        DisputedLeader = null;
        _outbox.Term = term;
        _following.TermBegins();
        if (Rules.DropsQueuedRepliesOnNewTerm)
        {
            // Drop queued replies: they acknowledge entries that are not written yet. The new term's leader may replace those entries first, and the
            // replies would then acknowledge entries that never reached the disk.
            _outbox.AfterWrite.Clear();
        }
    }

    private LogPosition Append(RaftEntryKind kind, ReadOnlyMemory<byte> payload)
    {
        var position = new LogPosition(Log.LastIndex + 1, Term);
        Log.Append(new RaftEntry(position, kind, payload));
        return position;
    }

    private void Reply(RaftMessageKind kind, int to, bool rejected, List<RaftMessage> box) => box.Add(_outbox.Message(kind, to) with { IsRejected = rejected });
}
