using Coterie.Model.Time;

namespace Coterie.Replica.Mutations;

/// <summary>The ways in which rows reach a replica of a leaderless table.</summary>
internal enum OriginKind : byte
{
    Write,
    Replay,
    RepeatedProposal,
    AcceptedCommit,
    OtherCommit,
    ReadRepair,
    Exchange,
}

/// <summary>Where rows come from, with the facts about that origin that <see cref="WriteRule"/> needs.</summary>
/// <param name="Time">When the rows' mutation was created. For a repair, the horizon under which they were read.</param>
/// <param name="Epoch">The epoch by which the sender chose this replica.</param>
/// <param name="Incarnation">This replica's incarnation, as an exchange knows it.</param>
internal readonly record struct RowOrigin(OriginKind Kind, CreationTime Time, Epoch Epoch = default, long Incarnation = 0)
{
    /// <summary>A write that no replica needs to have yet: a coordinator's mutation, a new Paxos proposal, or rows of a backup.</summary>
    public static RowOrigin Write(CreationTime created, Epoch placed) => new(OriginKind.Write, created, placed);

    /// <summary>A hint, or a part of a logged batch.</summary>
    public static RowOrigin Replay(CreationTime created, Epoch placed) => new(OriginKind.Replay, created, placed);

    /// <summary>A Paxos proposal that is proposed again, and so may have been chosen, or an empty one that displaces it.</summary>
    public static RowOrigin RepeatedProposal(Epoch placed) => new(OriginKind.RepeatedProposal, default, placed);

    /// <summary>A decided Paxos proposal, from a commit or from the state that a replica recalls after a loss.</summary>
    /// <param name="wasAccepted">Whether the proposal is pending on this replica.</param>
    public static RowOrigin Commit(CreationTime created, bool wasAccepted) =>
        new(wasAccepted ? OriginKind.AcceptedCommit : OriginKind.OtherCommit, created);

    /// <summary>Rows that a read has found on other replicas.</summary>
    public static RowOrigin ReadRepair(CreationTime horizon, Epoch placed) => new(OriginKind.ReadRepair, horizon, placed);

    /// <summary>Rows that another replica sends in an anti-entropy exchange.</summary>
    public static RowOrigin Exchange(CreationTime horizon, Epoch epoch, long incarnation) =>
        new(OriginKind.Exchange, horizon, epoch, incarnation);
}
