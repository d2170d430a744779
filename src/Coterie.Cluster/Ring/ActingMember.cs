using Coterie.Cluster.Membership;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Ring;

/// <summary>Picks the first healthy member to run a cluster-wide task. If two nodes both run it, the metadata log accepts only one change.</summary>
internal static class ActingMember
{
    public static bool Is(NodeId self, ClusterMetadata current, ILiveness liveness)
    {
        var members = current.Nodes.Values.Where(node => !node.Tokens.IsEmpty && !current.Ring.Gone.Contains(node.Id));
        return liveness.Preferred(members.Select(static node => node.Id)) is [var first, ..] && first == self;
    }
}
