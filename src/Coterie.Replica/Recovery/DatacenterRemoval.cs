using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Replica.Recovery;

/// <summary>The ordinary metadata changes that give up a lost data centre. Pure. See docs/decisions/0048-regions.md.</summary>
internal static class DatacenterRemoval
{
    /// <summary>The changes that are still needed: keyspaces stop keeping copies there, and then its members are removed.</summary>
    /// <param name="heir">The data centre that gets the keyspaces which have copies nowhere else.</param>
    public static IEnumerable<MetadataChange> Changes(ClusterMetadata metadata, string lost, string heir)
    {
        var staying = metadata.Nodes.Values.Where(node => node.Datacenter != lost && !metadata.Ring.Leaving.Contains(node.Id)).ToList();

        // Permanently remove the dropped leader-based keyspaces whose replication would have to change. A dropped keyspace cannot be
        // altered, and the lost members could then not be removed from its Raft groups.
        var dropped = metadata.Stored.Values.Where(keyspace => keyspace.IsLeaderBased && !metadata.Keyspaces.ContainsKey(keyspace.Name));
        foreach (var keyspace in dropped.Where(keyspace => Without(keyspace.RequestedReplication, lost, heir, staying) is not null))
        {
            yield return new ForgetDropped([new DroppedName(keyspace.Name, null)]);
        }

        foreach (var keyspace in metadata.Keyspaces.Values)
        {
            if (Without(keyspace.RequestedReplication, lost, heir, staying) is { } replication)
            {
                // Giving up a data centre chooses no factor. An heir's factor is provisional if the lost one was.
                var isInherited = keyspace.Provisional.Contains(lost)
                    && keyspace.RequestedReplication.FactorsSeenFrom(heir).GetValueOrDefault(heir) == 0;
                var provisional = ProvisionalFactors.Among(keyspace.Provisional.Union(isInherited ? [heir] : []), replication);
                yield return new AlterKeyspace(keyspace.Name, IfExists: true, replication, null, null) { Provisional = provisional };
            }
        }

        foreach (var node in metadata.Nodes.Values.Where(node => node.Datacenter == lost && !metadata.Ring.Gone.Contains(node.Id)))
        {
            yield return new RemoveNode(node.Id, IsGone: true);
        }
    }

    /// <summary>Returns the replication that a keyspace gets once the lost data centre is removed.</summary>
    /// <returns>Null if the replication can stay as it is.</returns>
    private static ReplicationStrategy? Without(ReplicationStrategy replication, string lost, string heir, List<NodeInfo> staying)
    {
        if (replication is SimpleStrategy simple)
        {
            return simple.ReplicationFactor > staying.Count ? new SimpleStrategy(staying.Count) : null;
        }

        if (replication is not NetworkTopologyStrategy { ReplicationFactors: var factors } || !factors.TryGetValue(lost, out var copies))
        {
            return null;
        }

        var rest = factors.Remove(lost);
        var room = staying.Count(node => node.Datacenter == heir);
        return new NetworkTopologyStrategy(rest.Values.Sum() > 0 ? rest : rest.SetItem(heir, Math.Min(copies, room)));
    }
}
