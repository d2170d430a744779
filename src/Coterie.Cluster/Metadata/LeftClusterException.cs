namespace Coterie.Cluster.Metadata;

/// <summary>The cluster has gone on without this node: it has left, or was removed. Others keep what it had, and what it has may have been deleted meanwhile: it must stop, and never come back with its data.</summary>
public sealed class LeftClusterException() : Exception("This node is not a member of the cluster any more: other nodes hold its data now. Remove its data directory. To join again, start it with an empty one and --join.");
