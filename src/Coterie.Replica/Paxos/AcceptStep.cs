using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Wire;
using Coterie.Replica.Mutations;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>The Paxos accept phase on a replica: accepts a proposal, or replies with the state that prevents it.</summary>
internal sealed class AcceptStep(PaxosHandler owner, byte[] key, PartitionAccept accept, ReplyTo reply, Epoch placed) : PaxosStep(owner, key, reply)
{
    private PendingCeiling _stampCeiling;

    public override int Bytes => accept.Proposal.Mutation.Length + Partition.Key.Length;

    public override bool IsNewLoad => accept.IsNew;

    protected override bool WaitsForProposal => accept.Expected is not null;

    protected override bool IsOfOneLevel => !accept.Proposal.IsShared;

    protected override bool TryRun(bool cachedOnly)
    {
        if (accept.Expected is not { } expected)
        {
            return base.TryRun(cachedOnly);
        }

        // Read the rows only once the previous proposal is known to be applied here. The accept step then detects any proposal that arrives
        // after the read, but it does not detect unconditional writes.
        var applied = ForStep(Partition.Applied);
        if (applied.OrderOf(accept.Proposal).CommittedStamp != accept.Proposal.After || applied is { AreSeparate: true, HasPending: true })
        {
            End(ReplyStatus.Ok, Refusal());
            return true;
        }

        switch (Owner.Parts.Reads.TryRead(ReadRequestHead.Digest | ReadRequestHead.ByMeaning | ReadRequestHead.WithNewest, expected.Command.Span, cachedOnly, out var digest))
        {
            case null:
                return false;
            case ReplyStatus.Ok when IsAsExpected(ReadDigest.Decode(digest), expected):
                return base.TryRun(cachedOnly);
            default:
                End(ReplyStatus.Ok, Refusal());
                return true;
        }
    }

    protected override (PartitionOrders State, bool IsGranted) Transition(PartitionOrders state, StorageBatch batch)
    {
        var mutation = new MutationReader(accept.Proposal.Mutation.Span);
        var addsRows = accept.IsNew && !IsEmpty(accept.Proposal);
        var verdict = Owner.Judge(mutation, addsRows ? RowOrigin.Write(mutation.Created, placed) : RowOrigin.RepeatedProposal(placed));

        // Refuse if the table or the placement changed since the request arrived: new replicas may already have collected the accepted
        // proposals. Also refuse a fast ballot while the range moves: without promises, the new replicas could not find the proposal.
        if (verdict is WriteVerdict.NoTable or WriteVerdict.Moved || (FastBallots.IsFast(accept.Ballot) && IsMoving))
        {
            return (state, false);
        }

        if (verdict != WriteVerdict.Allowed)
        {
            Verdict = verdict;
            return (state, false);
        }

        var (next, isGranted) = state.Accept(accept.Ballot, accept.Proposal);
        if (isGranted && Owner.Parts.Tables.Find(mutation.Table)?.Timestamps != TimestampSource.Client)
        {
            // Record the timestamp, so that later unconditional writes get a higher one. Tables with client timestamps do not need this.
            Owner.Parts.Stamps.Take(accept.Proposal.Mutation.Span, batch, out _stampCeiling);
        }

        return (next, isGranted);
    }

    protected override byte[] Answer()
    {
        if (!IsGranted)
        {
            return Refusal();
        }

        _stampCeiling.MadeDurable();
        return new PartitionReply(true, PartitionOrders.Initial, default).ToBytes();
    }

    /// <summary>Whether the rows match the expected digest and are older than the proposed write. Newer rows would shadow that write.</summary>
    private bool IsAsExpected(ReadDigest digest, in ExpectedRows expected) =>
        digest.Hash == expected.Hash && digest.Newest.Microseconds < NewestTimestamp.OfMutation(accept.Proposal.Mutation.Span).Microseconds;

    private bool IsMoving => new MutationReader(accept.Proposal.Mutation.Span) is var mutation && Owner.Parts.Horizons.IsMoving(mutation.Table, mutation.Token);

    private byte[] Refusal() => new PartitionReply(false, Partition.State, default).ToBytes();
}
