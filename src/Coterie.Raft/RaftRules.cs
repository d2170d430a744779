namespace Coterie.Raft;

/// <summary>
/// Raft's safety rules as named switches, so that tests can disable one and check that the failure is detected. In production all are on:
/// only tests can set them.
/// </summary>
internal sealed record RaftRules
{
    public static RaftRules All { get; } = new();

    /// <summary>A member votes at most once per term (Raft §5.2).</summary>
    public bool VotesOnceATerm { get; init; } = true;

    /// <summary>A member votes only for a candidate whose log is at least as up to date as its own (Raft §5.4.1).</summary>
    public bool VotesForCompleteLogsOnly { get; init; } = true;

    /// <summary>A leader commits by counting copies of entries of its own term only (Raft §5.4.2, figure 8).</summary>
    public bool CountsCopiesOfItsOwnTermOnly { get; init; } = true;

    /// <summary>A delayed message does not remove existing entries that match (Raft figure 2, AppendEntries 3).</summary>
    public bool KeepsWhatMatches { get; init; } = true;

    /// <summary>A conflicting entry and all later ones are replaced by the leader's (Raft figure 2, AppendEntries 3).</summary>
    public bool ReplacesWhatConflicts { get; init; } = true;

    /// <summary>A follower appends entries only after an entry that matches the leader's (Raft figure 2, AppendEntries 2).</summary>
    public bool AppendsOnlyAfterMatch { get; init; } = true;

    /// <summary>A heartbeat commits no more than the follower is known to have (etcd's raft).</summary>
    public bool HeartbeatsCommitWhatMatchesOnly { get; init; } = true;

    /// <summary>
    /// Replies that wait for a write are dropped when the term changes: the entries that they acknowledge may be replaced before they are
    /// written.
    /// </summary>
    public bool DropsQueuedRepliesOnNewTerm { get; init; } = true;

    /// <summary>A leader steps down if no majority replies to it (thesis §6.2).</summary>
    public bool StepsDownWithoutMajority { get; init; } = true;

    /// <summary>A read waits until a majority has confirmed the leader (thesis §6.4, step 3).</summary>
    public bool ReadsAskMajority { get; init; } = true;

    /// <summary>Replies to an earlier heartbeat do not confirm a later read (thesis §6.4).</summary>
    public bool ReadsCountTheirRoundOnly { get; init; } = true;

    /// <summary>A new leader answers no read before it has committed an entry of its own (thesis §6.4, step 1).</summary>
    public bool ReadsAwaitAnEntryOfTheTerm { get; init; } = true;

    /// <summary>A member runs a pre-vote before it disrupts the group with a new term (thesis §9.6).</summary>
    public bool UsesPreVote { get; init; } = true;

    /// <summary>A member that may have lost its persistent state neither votes nor counts toward a quorum.</summary>
    public bool PassiveCountsForNothing { get; init; } = true;

    /// <summary>The leader discards the acknowledgements of a member that has lost its disk.</summary>
    public bool ResetsProgressAfterDiskLoss { get; init; } = true;

    /// <summary>A member that rejoins after a disk loss does not vote in a term in which it may already have voted.</summary>
    public bool SpendsForgottenVotes { get; init; } = true;

    /// <summary>A membership change waits until the previous one is committed (thesis §4.1).</summary>
    public bool ChangesOneByOne { get; init; } = true;

    /// <summary>
    /// A new leader changes the membership only after it has committed an entry of its own term. Until then another member may hold a
    /// different uncommitted change, whose majorities need not overlap with this one's (Ongaro, "bug in single-server membership changes",
    /// raft-dev, July 2015).
    /// </summary>
    public bool ChangesAwaitAnEntryOfTheTerm { get; init; } = true;

    /// <summary>Learners neither vote nor count toward a quorum (thesis §4.2.1).</summary>
    public bool LearnersCountForNothing { get; init; } = true;

    /// <summary>A leader that has removed itself steps down when the removal is committed (thesis §4.2.2).</summary>
    public bool RemovedLeadersStop { get; init; } = true;

    /// <summary>When a membership entry is truncated, the previous membership takes effect again (thesis §4.1).</summary>
    public bool ForgetsReplacedMemberships { get; init; } = true;

    /// <summary>A fetched snapshot carries the membership at its position (thesis §5.1).</summary>
    public bool SnapshotsCarryMembership { get; init; } = true;

    /// <summary>A member that knows for certain that it is not a voter does not campaign (thesis §4.2.2).</summary>
    public bool OnlyVotersCampaign { get; init; } = true;
}
