using System.Collections.Immutable;

namespace Coterie.Raft;

/// <summary>The type of a Raft message. Part of the wire format: numbers are never reused.</summary>
public enum RaftMessageKind : byte
{
    /// <summary>A non-binding request: whether the recipient would vote for the sender in the next term (Ongaro's thesis §9.6).</summary>
    PreVote = 1,
    PreVoteReply = 2,

    /// <summary>Raft's RequestVote.</summary>
    Vote = 3,
    VoteReply = 4,

    /// <summary>AppendEntries with entries, or with none to find out where a log ends.</summary>
    Append = 5,
    AppendReply = 6,

    /// <summary>AppendEntries without entries or a log position. Carries a round number, whose replies confirm pending reads (thesis §6.4).</summary>
    Heartbeat = 7,
    HeartbeatReply = 8,

    /// <summary>Tells a follower to fetch a snapshot at the given position, because the entries that it needs were compacted.</summary>
    Snapshot = 9,

    /// <summary>Tells a follower to begin an election at once, for a leadership transfer (thesis §3.10).</summary>
    TimeoutNow = 10,
}

/// <summary>A message between two members of a Raft group. The meaning of a field depends on the kind; unused fields are zero.</summary>
public sealed record RaftMessage
{
    public required RaftMessageKind Kind { get; init; }

    /// <summary>The sender's index in the group.</summary>
    public required int From { get; init; }

    public required int To { get; init; }

    /// <summary>The sender's term. In a pre-vote request or a granted pre-vote, the term of the proposed election.</summary>
    public required long Term { get; init; }

    /// <summary>
    /// <see cref="RaftMessageKind.Append"/>: the entry before <see cref="Entries"/>. Vote requests: the candidate's last entry.
    /// <see cref="RaftMessageKind.AppendReply"/>: the last durable matching entry or, if rejected, where to try next.
    /// <see cref="RaftMessageKind.Snapshot"/>: the last entry that the snapshot includes.
    /// </summary>
    public LogPosition Position { get; init; }

    /// <summary>The leader's commit index. In a heartbeat, it is capped at the follower's match index.</summary>
    public long Commit { get; init; }

    /// <summary>In a reply, true if the request was rejected.</summary>
    public bool IsRejected { get; init; }

    /// <summary>True in a vote request for a leadership transfer, which may be granted even though the leader is alive.</summary>
    public bool IsTransfer { get; init; }

    /// <summary>In a reply, true if the sender may have lost its persistent state, so that the reply counts toward no quorum.</summary>
    public bool IsPassive { get; init; }

    /// <summary>True if the sender's rows are missing or wrong, so that it should not lead. The core ignores it.</summary>
    public bool IsUnfit { get; init; }

    /// <summary>In a rejected <see cref="RaftMessageKind.AppendReply"/>, the index of the entry that did not match.</summary>
    public long Refused { get; init; }

    /// <summary>In heartbeats and their replies, the number of the heartbeat round that confirms leadership for pending reads.</summary>
    public long Round { get; init; }

    public ImmutableArray<RaftEntry> Entries { get; init; } = [];

    /// <summary>The membership at the snapshot's position. Set only for <see cref="RaftMessageKind.Snapshot"/>.</summary>
    public Membership? Membership { get; init; }
}
