using Coterie.Cluster;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;

namespace Coterie.Coordinator.Paxos;

/// <summary>Builds the Paxos coordinators for leaderless conditional writes and SERIAL reads, which share one proposer.</summary>
public sealed class PaxosCoordinators
{
    /// <param name="random">The source of jitter for the backoff between attempts.</param>
    public PaxosCoordinators(
        ClusterContext cluster, Random random, CoordinatorCounters counters, IReadCoordinator reads, IWriteCoordinator writes, WaitQueues queues)
    {
        Tables = new TableIndex(cluster.Metadata, alsoDropped: true);
        Proposer = new PartitionProposer(cluster, random);
        Serial = new PaxosReadCoordinator(Proposer, reads, cluster.Maps, Tables, cluster.Time);
        Writes = new PaxosWriteCoordinator(cluster, Proposer, reads, writes, queues, counters);
    }

    /// <summary>The tables whose pending proposals are finished. Dropped ones count, since they can be brought back.</summary>
    internal TableIndex Tables { get; }

    internal PartitionProposer Proposer { get; }

    internal PaxosReadCoordinator Serial { get; }

    public IReadCoordinator Reads => Serial;

    public PaxosWriteCoordinator Writes { get; }
}
