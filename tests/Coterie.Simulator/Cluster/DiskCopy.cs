using Coterie.Model.Metadata;
using Coterie.Node;
using Coterie.Storage.Memory;

namespace Coterie.Simulator.Cluster;

/// <summary>A node's durable state at one moment, as a snapshot of its volume holds it.</summary>
/// <param name="Node">The number of the node that it was taken from.</param>
/// <param name="Store">The synced part of the store.</param>
/// <param name="Mark">The sync marker next to the store, if there was one.</param>
/// <param name="Metadata">The node's metadata at that moment.</param>
public sealed record DiskCopy(int Node, MemoryDisk Store, SyncMark? Mark, ClusterMetadata Metadata);
