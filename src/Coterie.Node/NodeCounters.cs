using Coterie.Coordinator;
using Coterie.Coordinator.Hints;
using Coterie.Repair;
using Coterie.Replica;
using Coterie.Replica.Merkle;
using Coterie.Server;

namespace Coterie.Node;

/// <summary>What the parts of one node count, from when it is made until it is gone: an attempt to join that fails takes nothing of it along.</summary>
public sealed class NodeCounters
{
    public ServerCounters Server { get; } = new();

    public CoordinatorCounters Coordinator { get; } = new();

    public ReplicaCounters Replica { get; } = new();

    public HintCounters Hints { get; } = new();

    public TreeCounters Trees { get; } = new();

    public RepairCounters Repair { get; } = new();
}
