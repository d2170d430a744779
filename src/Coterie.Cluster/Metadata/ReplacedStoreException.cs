namespace Coterie.Cluster.Metadata;

/// <summary>An empty node has taken this member's identity at another address, so this node's store must not be used again.</summary>
public sealed class ReplacedStoreException() : Exception(
    "While this node was unreachable, an empty node with the same name took its place, so its store lacks acknowledged writes and votes. "
    + "Keep the other node. If that one is gone, move this data directory away and start with an empty one.");
