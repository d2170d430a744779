using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Ids;

namespace Coterie.Coordinator.Paxos;

/// <summary>What coordinates conditional writes, and reads at SERIAL, of leaderless keyspaces; all with one proposer.</summary>
public sealed class LeaderlessAgreement
{
    /// <param name="random">For pauses between attempts.</param>
    public LeaderlessAgreement(
        IMessenger messenger,
        IMetadataView metadata,
        ReplicaMaps maps,
        ILiveness liveness,
        TimeProvider time,
        NodeId self,
        IdSource ids,
        Random random,
        CoordinatorCounters counters,
        IReadCoordinator reads,
        IWriteCoordinator writes,
        RivalLines lines)
    {
        Proposer = new PartitionProposer(messenger, liveness, time, self, ids, random);
        Reads = new AgreementReadCoordinator(Proposer, reads, maps, new TableIndex(metadata), time);
        Writes = new AgreementWriteCoordinator(Proposer, reads, writes, lines, maps, time, counters);
    }

    internal PartitionProposer Proposer { get; }

    internal AgreementReadCoordinator Reads { get; }

    public AgreementWriteCoordinator Writes { get; }
}
