using System.Buffers;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Formats;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>A replica's Paxos state for one partition, at both serial levels. Immutable. Format: docs/formats.md.</summary>
/// <remarks>
/// An order is one sequence of Paxos decisions on the partition. With several data centres, the majorities of SERIAL and LOCAL_SERIAL need
/// not overlap. Each level then has its own order, because a commit at one level would clear a decided proposal of the other. With one data
/// centre, proposals are <see cref="Proposal.IsShared"/>: they belong to both orders, which are stored as one.
/// </remarks>
/// <param name="Global">The order among all replicas.</param>
/// <param name="Local">The order among the replicas of this replica's data centre; null if it is the same.</param>
public sealed record PartitionOrders(PartitionState Global, PartitionState? Local = null) : IWritable
{
    /// <summary>
    /// The version byte that starts the encoding of two separate orders. A single order is encoded as a <see cref="PartitionState"/>,
    /// which has its own version byte.
    /// </summary>
    private const byte SeparateVersion = 3;

    /// <summary>The first format level with two orders, and with shared proposals.</summary>
    public static FormatLevel SeparateSince { get; } = new(11);

    public static PartitionOrders Initial { get; } = new(PartitionState.Initial);

    public bool AreSeparate => Local is not null;

    public bool HasPending => Global.HasPending || Local is { HasPending: true };

    /// <summary>The highest ballot round or proposal sequence number in either order. The next ballot must exceed it.</summary>
    public long HighestRound => Math.Max(Global.HighestRound, Local?.HighestRound ?? 0);

    public int ValueBytes => Global.ValueBytes + (Local?.ValueBytes ?? 0);

    public PartitionOrders WithoutPending => new(Global.WithoutPending, Local?.WithoutPending);

    /// <summary>
    /// The two orders combined into one, which a shared proposal must follow. It is the order with the later commit, extended by the other
    /// order's promise, if that is higher, and by the outcomes of its proposals.
    /// </summary>
    public PartitionState Joined => Local is null
        ? Global
        : Local.CommittedStamp > Global.CommittedStamp ? Local.Absorbing(Global) : Global.Absorbing(Local);

    /// <summary>The order that a serial level uses.</summary>
    public PartitionState Of(bool isLocal) => isLocal ? Local ?? Global : Global;

    /// <summary>The acceptor state with the pending proposal that was made at this level; null if there is none.</summary>
    public AcceptorState? PendingOf(bool isLocal) =>
        Of(isLocal) is { HasPending: true, Next: var next } && Proposal.IsLocalOf(next.Value.Span) == isLocal ? next : null;

    public bool HasSameCommits(PartitionOrders other) =>
        Global.CommittedStamp == other.Global.CommittedStamp && Of(isLocal: true).CommittedStamp == other.Of(isLocal: true).CommittedStamp;

    public bool HasSamePromises(PartitionOrders other) =>
        Global.Next.Promised == other.Global.Next.Promised && Of(isLocal: true).Next.Promised == other.Of(isLocal: true).Next.Promised;

    /// <summary>Replaces the order that a serial level uses.</summary>
    public PartitionOrders With(bool isLocal, PartitionState state) =>
        ReferenceEquals(state, Of(isLocal)) ? this : isLocal && AreSeparate ? this with { Local = state } : this with { Global = state };

    /// <summary>Gives each level its own order. Shared proposals continue in both, and others only at their own level.</summary>
    public PartitionOrders Separated() => AreSeparate ? this : new(PartOf(Global, isLocal: false), PartOf(Global, isLocal: true));

    /// <summary>Promises the ballot in one level's order, or in both if the level is null.</summary>
    public (PartitionOrders Orders, bool IsGranted) Prepare(Ballot ballot, bool? isLocal)
    {
        var (state, isGranted) = (isLocal is { } level ? Of(level) : Joined).Prepare(ballot);
        return !isGranted ? (this, false)
            : isLocal is not null || !AreSeparate ? (With(isLocal == true, state), true)
            : (new PartitionOrders(Global.WithPromise(ballot), Local!.WithPromise(ballot)), true);
    }

    /// <summary>
    /// Accepts a proposal. A shared proposal merges the two orders into one, which is safe because its proposer has found
    /// no pending proposal in either.
    /// </summary>
    /// <remarks>
    /// A fast ballot skips the prepare phase, so its proposer has not made that check. It therefore never merges the orders, and is refused
    /// while either order has a pending proposal.
    /// </remarks>
    public (PartitionOrders Orders, bool IsGranted) Accept(Ballot ballot, Proposal proposal)
    {
        var (state, isGranted) = OrderOf(proposal).Accept(ballot, proposal);
        return !isGranted || (FastBallots.IsFast(ballot) && (HasPending || (proposal.IsShared && AreSeparate))) ? (this, false)
            : proposal.IsShared ? (new PartitionOrders(state), true)
            : (With(proposal.IsLocal, state), true);
    }

    /// <summary>The order whose last commit a proposal must follow.</summary>
    public PartitionState OrderOf(Proposal proposal) => proposal.IsShared ? Joined : Of(proposal.IsLocal);

    /// <inheritdoc cref="PartitionState.Commit"/>
    public PartitionOrders Commit(Proposal proposal, bool isAcceptedByAll = false)
    {
        var own = With(proposal.IsLocal, Of(proposal.IsLocal).Commit(proposal, isAcceptedByAll));
        return proposal.IsShared && AreSeparate
            ? own.With(!proposal.IsLocal, Of(!proposal.IsLocal).Commit(proposal, isAcceptedByAll))
            : own;
    }

    /// <inheritdoc cref="PartitionState.Merged"/>
    public PartitionOrders Merged(PartitionOrders recalled)
    {
        if (!AreSeparate && !recalled.AreSeparate)
        {
            return new PartitionOrders(Global.Merged(recalled.Global));
        }

        var (own, other) = (Separated(), recalled.Separated());
        return new PartitionOrders(own.Global.Merged(other.Global), own.Local!.Merged(other.Local!));
    }

    /// <inheritdoc cref="PartitionState.HasCommitted"/>
    public bool HasCommitted(Guid id) => Global.HasCommitted(id) || Local?.HasCommitted(id) == true;

    public void Write(IBufferWriter<byte> destination)
    {
        if (Local is not null)
        {
            destination.WriteByte(SeparateVersion);
            destination.WriteBlock(Local.ToBytes());
        }

        Global.Write(destination);
    }

    /// <exception cref="MalformedDataException">The bytes were not produced by <see cref="Write"/>.</exception>
    public static PartitionOrders Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        if (reader.ReadByte() != SeparateVersion)
        {
            return new PartitionOrders(PartitionState.Read(source));
        }

        var local = PartitionState.Read(reader.ReadBlock(int.MaxValue, "local order of a partition"));
        return new PartitionOrders(PartitionState.Read(reader.ReadBytes(reader.Remaining)), local);
    }

    /// <summary>Derives one serial level's order from the single order that both levels have shared so far.</summary>
    /// <remarks>
    /// A pending shared proposal goes into both orders, because other replicas may already have committed it in both. Only the order of the
    /// proposal's own level keeps its rows and its id, and so decides its outcome. The other gets a placeholder.
    /// </remarks>
    private static PartitionState PartOf(PartitionState common, bool isLocal)
    {
        // Start from the last commit alone. Replicas with the same commit then derive the same commit for this level, whether or not
        // they have the pending proposal.
        var part = common.Committed is { } last && Continues(last) ? common.WithoutPending : common.WithoutProposals;
        if (common.Pending is not { } pending || !Continues(pending))
        {
            return part;
        }

        var own = (pending.IsLocal == isLocal ? pending : pending.Placeholder()).OnlyAt(isLocal) with { After = part.CommittedStamp };
        return part.WithPending(common.Next.Accepted, own.ToBytes());

        bool Continues(Proposal proposal) => proposal.IsShared || proposal.IsLocal == isLocal;
    }
}
