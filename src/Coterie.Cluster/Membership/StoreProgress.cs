namespace Coterie.Cluster.Membership;

/// <summary>
/// How long a node's store has run, as durably recorded during one start of the node. Peers remember it in order to detect an old disk. See
/// docs/decisions/0046-old-disks.md.
/// </summary>
/// <param name="Start">The start's random id, which is never 0.</param>
/// <param name="Count">The store's running time in milliseconds, over all its starts.</param>
public readonly record struct StoreProgress(long Start, long Count);
