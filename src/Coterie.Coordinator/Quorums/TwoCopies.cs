using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;

namespace Coterie.Coordinator.Quorums;

/// <summary>
/// LOCAL_ONE where only two replicas count. A majority of two would fail whenever a node is down, and one alone could miss a write. So a
/// request waits briefly for both, and then succeeds with one.
/// </summary>
internal static class TwoCopies
{
    /// <summary>Whether a request should wait for both replicas. It does not wait for one that is known to be down or sick.</summary>
    public static bool AreAwaited(ReplicaSet replicas, ReplicaRequirement requirement, ILiveness liveness)
    {
        if (requirement.Share != ReplicaShare.MajorityOrOne || replicas.PresentIn(requirement.Scope) != 2)
        {
            return false;
        }

        for (var slot = 0; slot < replicas.Present; slot++)
        {
            var counts = requirement.Scope != RequirementScope.LocalDatacenter || replicas.LocalIndexes.Contains(slot);
            if (counts && !liveness.IsHealthy(replicas.Nodes[slot]))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>How long a read with this timeout waits for both replicas, or for a leader.</summary>
    public static TimeSpan ReadWait(TimeSpan timeout) => timeout / 20;
}
