namespace Coterie.Cluster.Membership;

/// <summary>How far a node's store has durably come within one start. See docs/decisions/0046-old-disks.md.</summary>
/// <param name="Start">The start's random id, which is never 0.</param>
/// <param name="Count">The store's running time in milliseconds, over all its starts.</param>
public readonly record struct StoreProgress(long Start, long Count);
