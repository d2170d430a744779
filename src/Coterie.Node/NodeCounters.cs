using Coterie.Coordinator;
using Coterie.Coordinator.Hints;
using Coterie.Repair;
using Coterie.Replica;
using Coterie.Replica.Merkle;
using Coterie.Server;

namespace Coterie.Node;

/// <summary>A node's statistics over its whole lifetime. They survive failed attempts to join the cluster.</summary>
public sealed class NodeCounters
{
    public ServerCounters Server { get; } = new();

    public CoordinatorCounters Coordinator { get; } = new();

    public ReplicaCounters Replica { get; } = new();

    public HintCounters Hints { get; } = new();

    public MerkleCounters Trees { get; } = new();

    public RepairCounters Repair { get; } = new();
}
