namespace Coterie.Cluster.Consensus.Paxos;

/// <summary>
/// The acceptor of single-decree Paxos (Lamport, "Paxos Made Simple", 2001, §2.2), as two pure functions from state and request to state
/// and reply. The caller must make the new state durable before it sends the reply: if an acceptor forgets a reply in a crash, two values
/// can be chosen.
/// </summary>
internal static class Acceptor
{
    /// <summary>
    /// Phase 1b. If <paramref name="ballot"/> exceeds every earlier promise, promises to reject lower ballots and reports the last accepted
    /// value.
    /// </summary>
    /// <remarks>
    /// The ballot must be strictly greater: a proposer that lost its memory in a crash may reuse a ballot with another value, and must not
    /// collect promises for it a second time.
    /// </remarks>
    public static (AcceptorState State, PrepareReply Reply) Prepare(AcceptorState state, Ballot ballot)
    {
        if (ballot <= state.Promised)
        {
            return (state, new PrepareReply(ballot, false, state.Promised, Ballot.None, default));
        }

        return (state with { Promised = ballot }, new PrepareReply(ballot, true, ballot, state.Accepted, state.Value));
    }

    /// <summary>Phase 2b. Accepts the value unless a higher ballot was promised.</summary>
    public static (AcceptorState State, AcceptReply Reply) Accept(AcceptorState state, Ballot ballot, ReadOnlyMemory<byte> value)
    {
        return ballot < state.Promised
            ? (state, new AcceptReply(ballot, false, state.Promised))
            : (new AcceptorState(ballot, ballot, value), new AcceptReply(ballot, true, ballot));
    }
}

/// <summary>The reply to a Paxos prepare (phase 1b).</summary>
/// <param name="Ballot">The ballot of the request.</param>
/// <param name="Granted">Whether the acceptor promised.</param>
/// <param name="Promised">The highest ballot that the acceptor has promised.</param>
/// <param name="Accepted">If granted, the ballot of the last accepted value, or none.</param>
/// <param name="Value">The last accepted value.</param>
public readonly record struct PrepareReply(Ballot Ballot, bool Granted, Ballot Promised, Ballot Accepted, ReadOnlyMemory<byte> Value);

/// <summary>The reply to a Paxos accept (phase 2b).</summary>
/// <param name="Ballot">The ballot of the request.</param>
/// <param name="Granted">Whether the acceptor accepted.</param>
/// <param name="Promised">The highest ballot that the acceptor has promised.</param>
public readonly record struct AcceptReply(Ballot Ballot, bool Granted, Ballot Promised);
