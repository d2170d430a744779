using Coterie.Cluster;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;

namespace Coterie.Coordinator.Paxos;

/// <summary>Builds the Paxos coordinators for leaderless conditional writes and SERIAL reads, which share one proposer.</summary>
public sealed class LeaderlessAgreement
{
    /// <param name="random">The source of jitter for the backoff between attempts.</param>
    public LeaderlessAgreement(
        ClusterContext cluster, Random random, CoordinatorCounters counters, IReadCoordinator reads, IWriteCoordinator writes, RivalLines lines)
    {
        Proposer = new PartitionProposer(cluster, random);
        Serial = new AgreementReadCoordinator(Proposer, reads, cluster.Maps, new TableIndex(cluster.Metadata), cluster.Time);
        Writes = new AgreementWriteCoordinator(cluster, Proposer, reads, writes, lines, counters);
    }

    internal PartitionProposer Proposer { get; }

    internal AgreementReadCoordinator Serial { get; }

    public IReadCoordinator Reads => Serial;

    public AgreementWriteCoordinator Writes { get; }
}
