using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Wire;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>Accepts a decree, or says what stands against it.</summary>
internal sealed class AcceptStep(AgreementHandler owner, byte[] key, PartitionAccept accept, ReplyTo reply, Epoch placed) : AgreementStep(owner, key, reply)
{
    private long _stampCeiling;

    public override int Bytes => accept.Decree.Mutation.Length + Partition.Key.Length;

    protected override bool WaitsForDoubt => accept.Expected is not null;

    protected override bool TryRun(bool cachedOnly)
    {
        if (accept.Expected is not { } expected)
        {
            return base.TryRun(cachedOnly);
        }

        // Read after it is known that the decree before it is applied here. Decrees that come meanwhile are seen when it is accepted, plain writes are not.
        if (Partition.AppliedStamp != accept.Decree.After)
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

    protected override (PartitionState State, bool IsGranted) Take(PartitionState state, StorageBatch batch)
    {
        // Since it came, others may answer for the partition, too, and have asked what was accepted until then. And who is to keep it must find what was accepted, which it cannot of a ballot without promises.
        if (placed < Owner.Parts.Tables.LeastPlaced || (FastBallots.IsFast(accept.Ballot) && IsMoving))
        {
            return (state, false);
        }

        var (next, isGranted) = state.Accept(accept.Ballot, accept.Decree);
        if (isGranted && Owner.Parts.Tables.Find(new MutationReader(accept.Decree.Mutation.Span).Table)?.Timestamps != TimestampSource.Client)
        {
            // Later plain writes get a higher timestamp. In a table with clients' timestamps, they do not ask for one.
            Owner.Parts.Stamps.Take(accept.Decree.Mutation.Span, batch, out _stampCeiling);
        }

        return (next, isGranted);
    }

    protected override byte[] Answer()
    {
        if (!IsGranted)
        {
            return Refusal();
        }

        Owner.Parts.Stamps.MadeDurable(_stampCeiling);
        return new PartitionReply(true, PartitionState.Initial, default).ToBytes();
    }

    /// <summary>What is here must also be older than what is to be written, or it would hide that.</summary>
    private bool IsAsExpected(ReadDigest digest, in ExpectedRows expected) =>
        digest.Hash == expected.Hash && digest.Newest.Microseconds < NewestTimestamp.OfMutation(accept.Decree.Mutation.Span).Microseconds;

    private bool IsMoving => new MutationReader(accept.Decree.Mutation.Span) is var mutation && Owner.Parts.Horizons.IsMoving(mutation.Table, mutation.Token);

    private byte[] Refusal() => new PartitionReply(false, Partition.State, default).ToBytes();
}
