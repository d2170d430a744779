namespace Coterie.Cluster.Metadata;

/// <summary>Thrown if an empty node has taken over this member's identity, so that this node's store must not be used again.</summary>
public sealed class ReplacedStoreException() : Exception(
    "While this node was unreachable, an empty node with the same name took its place, or one at the same address did "
    + "before 'coterie take-over'. So its store lacks acknowledged writes and votes. "
    + "Keep the other node. If that one is gone, move this data directory away and start with an empty one.");
