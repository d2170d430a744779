using System.Net;

namespace Coterie.Cluster.Metadata;

/// <summary>This node bootstrapped a new cluster, although it belongs to an older one and had only lost its disk.</summary>
/// <param name="member">The peer address of a member of the older cluster.</param>
public sealed class SecondClusterException(IPEndPoint member)
    : Exception(
        $"This node started with an empty data directory and formed a new cluster, but {member} belongs to an older cluster "
        + "of the same name, which has a member at this address. The node stops, to rejoin that cluster.")
{
    public IPEndPoint Member { get; } = member;
}
