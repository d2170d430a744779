using Coterie.Cluster.Membership;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Ring;

/// <summary>Picks the first live member to run a cluster-wide task. If two nodes both run it, the metadata log accepts only one change.</summary>
internal static class ActingMember
{
    public static bool Is(NodeId self, ClusterMetadata current, ILiveness liveness)
    {
        foreach (var node in current.Nodes.Values)
        {
            if (!node.Tokens.IsEmpty && !current.Ring.Gone.Contains(node.Id) && (node.Id == self || liveness.IsAlive(node.Id)))
            {
                return node.Id == self;
            }
        }

        return false;
    }
}
