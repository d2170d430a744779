namespace Coterie.Raft;

/// <summary>A member's current Raft role (Raft figure 4, with the pre-vote of Ongaro's thesis §9.6).</summary>
public enum RaftRole : byte
{
    Follower,

    /// <summary>The member is running a pre-vote, to see whether it could win before it disrupts the group with a new term.</summary>
    PreCandidate,
    Candidate,
    Leader,
}
