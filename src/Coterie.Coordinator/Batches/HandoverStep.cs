namespace Coterie.Coordinator.Batches;

/// <summary>The outcome of handing some of a leaving node's hints or batches to another member.</summary>
internal enum HandoverStep
{
    /// <summary>Some hints or batches are now durable on the other member. More may be left.</summary>
    Advanced,

    /// <summary>This node has no readable hints or batches left to hand over.</summary>
    NoneLeft,

    /// <summary>No member accepted them, or this node's store failed.</summary>
    Failed,
}
