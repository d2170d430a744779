namespace Coterie.Coordinator.Batches;

/// <summary>The outcome of handing some of a leaving node's hints or batches to another member.</summary>
internal enum HandoverStep
{
    /// <summary>Some are now durable on the other member. More may be left.</summary>
    Advanced,

    /// <summary>This node holds no readable ones.</summary>
    NoneLeft,

    /// <summary>No member accepted them, or this node's store failed.</summary>
    Failed,
}
