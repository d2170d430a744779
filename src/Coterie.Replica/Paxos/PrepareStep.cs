using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>Says what is decided and what the rows are, and promises if it is asked to.</summary>
internal sealed class PrepareStep(AgreementHandler owner, byte[] key, PartitionPrepare prepare, ReplyTo reply) : AgreementStep(owner, key, reply)
{
    private byte[] _rows = [];
    private long _settled;

    public override int Bytes => sizeof(long) + Partition.Key.Length;

    protected override bool WaitsForDoubt => prepare.Ballot == Ballot.None;

    protected override bool TryRun(bool cachedOnly)
    {
        // Whoever is told that a decree is decided finds it in the rows: they are read after that is known, and if another one is decided meanwhile nothing is promised.
        _settled = Partition.AppliedStamp;
        if (prepare.Rows is { } head)
        {
            switch (Owner.Parts.Reads.TryRead(head, prepare.Read.Span, cachedOnly, out _rows))
            {
                case null:
                    return false;
                case not ReplyStatus.Ok:
                    End(ReplyStatus.Failed, []);
                    return true;
            }
        }

        if (prepare.Ballot != Ballot.None)
        {
            Enqueue();
            return true;
        }

        // Nothing is promised, so nobody waits for the disk. What is on its way there is told of too: as in doubt, or as decided, which it is.
        var now = Partition.State;
        End(ReplyStatus.Ok, new PartitionReply(now.SettledStamp == _settled, now, _rows).ToBytes());
        return true;
    }

    protected override (PartitionState State, bool IsGranted) Take(PartitionState state, StorageBatch batch) =>
        state.SettledStamp != _settled ? (state, false) : state.Prepare(prepare.Ballot);

    protected override byte[] Answer() => new PartitionReply(IsGranted, State, IsGranted ? _rows : default).ToBytes();
}
