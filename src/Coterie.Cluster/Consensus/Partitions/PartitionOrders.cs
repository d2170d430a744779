using System.Buffers;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>A replica's Paxos state for one partition, at both serial levels. Immutable. Format: docs/formats.md.</summary>
/// <remarks>
/// If the replicas are in one data centre, SERIAL and LOCAL_SERIAL share one order. Otherwise each has its own, because their majorities
/// need not overlap: a commit at one level would clear a decided proposal of the other.
/// Invariant: both orders have the same promise. So a prepare names no level, and rounds that meet at a replica still preempt each other.
/// </remarks>
/// <param name="Global">The order among all replicas.</param>
/// <param name="Local">The order among the replicas of this replica's data centre; null if both levels use the global one.</param>
public sealed record PartitionOrders(PartitionState Global, PartitionState? Local = null) : IWritable
{
    /// <summary>The first byte of two orders. One order is written as a <see cref="PartitionState"/>, with its own version.</summary>
    private const byte SeparateVersion = 3;

    /// <summary>The first format level that can store and send two orders.</summary>
    public static FormatLevel SeparateSince { get; } = new(11);

    public static PartitionOrders Initial { get; } = new(PartitionState.Initial);

    public bool AreSeparate => Local is not null;

    public bool HasPending => Global.HasPending || Local is { HasPending: true };

    public Ballot Promised => Global.Next.Promised;

    /// <summary>The highest ballot round or proposal sequence number in either order. The next ballot must exceed it.</summary>
    public long HighestRound => Math.Max(Global.HighestRound, Local?.HighestRound ?? 0);

    public int ValueBytes => Global.ValueBytes + (Local?.ValueBytes ?? 0);

    public PartitionOrders WithoutPending => new(Global.WithoutPending, Local?.WithoutPending);

    /// <summary>The order that a serial level uses.</summary>
    public PartitionState Of(bool isLocal) => isLocal ? Local ?? Global : Global;

    /// <summary>The acceptor state with the pending proposal that was made at this level; null if there is none.</summary>
    public AcceptorState? PendingOf(bool isLocal) =>
        Of(isLocal) is { HasPending: true, Next: var next } && Proposal.IsLocalOf(next.Value.Span) == isLocal ? next : null;

    /// <summary>Whether the other level has a pending proposal that rounds at this level do not finish.</summary>
    public bool HasOtherPending(bool isLocal) => AreSeparate && Of(!isLocal).HasPending;

    /// <summary>Whether the pending or the last committed proposal of this level's order was made at this level.</summary>
    public bool IsUsed(bool isLocal) => PendingOf(isLocal) is not null || Of(isLocal).Committed?.IsLocal == isLocal;

    public bool HasSameCommits(PartitionOrders other) =>
        Global.CommittedStamp == other.Global.CommittedStamp && Of(isLocal: true).CommittedStamp == other.Of(isLocal: true).CommittedStamp;

    /// <summary>Replaces a level's order, and raises the other one's promise to match.</summary>
    public PartitionOrders With(bool isLocal, PartitionState state)
    {
        if (ReferenceEquals(state, Of(isLocal)))
        {
            return this;
        }

        if (Local is null)
        {
            return new PartitionOrders(state);
        }

        var other = Of(!isLocal).WithPromise(state.Next.Promised);
        state = state.WithPromise(Promised);
        return isLocal ? new PartitionOrders(other, state) : new PartitionOrders(state, other);
    }

    /// <summary>Gives each level its own order. Both continue from the last commit, and a pending proposal stays with its level.</summary>
    public PartitionOrders Separated()
    {
        if (AreSeparate)
        {
            return this;
        }

        return PendingOf(isLocal: true) is null ? new(Global, Global.WithoutPending) : new(Global.WithoutPending, Global);
    }

    /// <summary>Continues the order with the later commit at both levels, unless a pending proposal must be finished first.</summary>
    public PartitionOrders Joined() =>
        Local is null || HasPending ? this : new(Local.CommittedStamp > Global.CommittedStamp ? Local : Global);

    /// <inheritdoc cref="PartitionState.Prepare"/>
    public (PartitionOrders Orders, bool IsGranted) Prepare(Ballot ballot)
    {
        var (state, isGranted) = Global.Prepare(ballot);
        return (With(isLocal: false, state), isGranted);
    }

    /// <summary>Accepts the proposal in its level's order. A fast ballot is refused while either order has a pending proposal.</summary>
    public (PartitionOrders Orders, bool IsGranted) Accept(Ballot ballot, Proposal proposal)
    {
        if (FastBallots.IsFast(ballot) && HasPending)
        {
            return (this, false);
        }

        var (state, isGranted) = Of(proposal.IsLocal).Accept(ballot, proposal);
        return (With(proposal.IsLocal, state), isGranted);
    }

    /// <inheritdoc cref="PartitionState.Commit"/>
    public PartitionOrders Commit(Proposal proposal, bool isAcceptedByAll = false) =>
        With(proposal.IsLocal, Of(proposal.IsLocal).Commit(proposal, isAcceptedByAll));

    /// <summary>The pending proposal with this id; null if there is none.</summary>
    public Proposal? FindPending(Guid id) =>
        Global.Pending is { } global && global.Id == id ? global : Local?.Pending is { } local && local.Id == id ? local : null;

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
}
