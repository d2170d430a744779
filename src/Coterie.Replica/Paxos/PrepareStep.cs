using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>The Paxos prepare phase: replies with the last commit and the rows, and promises the ballot if one is given.</summary>
internal sealed class PrepareStep(PaxosHandler owner, byte[] key, PartitionPrepare prepare, ReplyTo reply) : PaxosStep(owner, key, reply)
{
    private byte[] _rows = [];
    private PartitionOrders _applied = PartitionOrders.Initial;

    public override int Bytes => sizeof(long) + Partition.Key.Length;

    protected override bool WaitsForProposal => prepare.Ballot == Ballot.None;

    protected override bool IsOfOneLevel => prepare.IsLocal is not null;

    protected override bool TryRun(bool cachedOnly)
    {
        // The rows must include any commit that the reply reports. So read them after noting the last commit, and promise nothing if
        // another proposal commits meanwhile.
        _applied = Partition.Applied;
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

        // No ballot is promised, so reply without waiting for the disk. The reply includes accepts and commits that are not yet durable.
        var now = Partition.State;
        End(ReplyStatus.Ok, new PartitionReply(now.HasSameCommits(_applied), ForStep(now), _rows).ToBytes());
        return true;
    }

    protected override (PartitionOrders State, bool IsGranted) Transition(PartitionOrders state, StorageBatch batch) =>
        Partition.State.HasSameCommits(_applied) ? state.Prepare(prepare.Ballot, prepare.IsLocal) : (state, false);

    protected override byte[] Answer() => new PartitionReply(IsGranted, State, IsGranted ? _rows : default).ToBytes();
}
