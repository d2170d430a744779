using Coterie.Model.Metadata;

namespace Coterie.Cluster.Membership;

/// <summary>
/// Decides whether this node sees a live member on a majority of the machines. Only members that own tokens and are not removed count.
/// </summary>
public static class MemberMajority
{
    public static bool IsSeen(ClusterMetadata metadata, ILiveness liveness) => IsSeenAmong(metadata, liveness, static _ => true);

    /// <summary>Whether a majority is seen among the machines in the given member's data centre.</summary>
    public static bool IsSeenBeside(NodeId self, ClusterMetadata metadata, ILiveness liveness) =>
        metadata.Nodes.TryGetValue(self, out var own) && IsSeenAmong(metadata, liveness, node => node.Datacenter == own.Datacenter);

    private static bool IsSeenAmong(ClusterMetadata metadata, ILiveness liveness, Func<NodeInfo, bool> counts)
    {
        var members = metadata.Nodes.Values.Where(node => !node.Tokens.IsEmpty && !metadata.Ring.Gone.Contains(node.Id) && counts(node));
        var machines = members.GroupBy(static node => node.Machine, static node => node.Id);
        return metadata.IsBootstrapped && machines.Sum(nodes => nodes.Any(liveness.IsAlive) ? 1 : -1) > 0;
    }
}
