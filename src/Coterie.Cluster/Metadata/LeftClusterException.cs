namespace Coterie.Cluster.Metadata;

/// <summary>
/// This node has left the cluster or was removed. Other nodes hold its ranges, and its rows may have been deleted since, so it must stop
/// and never return with its data.
/// </summary>
public sealed class LeftClusterException() : Exception(
    "This node is not a member of the cluster any more: other nodes hold its data now. Remove its data directory, "
    + "unless other nodes have theirs inside it. To join again, start it with an empty one and --join.");
