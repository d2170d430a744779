using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Backups.Restores;

/// <summary>Fits a keyspace's replication to the target cluster's nodes and data centres, so that all replicas can be written.</summary>
internal static class ReplicationFit
{
    public static ReplicationStrategy Of(ReplicationStrategy strategy, ClusterMetadata metadata)
    {
        var nodes = metadata.Nodes.Values.GroupBy(static node => node.Datacenter).ToDictionary(static group => group.Key, static group => group.Count(), StringComparer.Ordinal);
        if (strategy is not NetworkTopologyStrategy topology)
        {
            return strategy is SimpleStrategy simple ? new SimpleStrategy(Math.Min(simple.ReplicationFactor, metadata.Nodes.Count)) : strategy;
        }

        var factors = topology.ReplicationFactors.Where(pair => nodes.ContainsKey(pair.Key)).ToList();

        // If none of the original data centres exists here, each local one gets the highest original replication factor.
        var most = topology.ReplicationFactors.Values.DefaultIfEmpty(1).Max();
        var wanted = factors.Count > 0 ? factors : [.. nodes.Keys.Select(name => KeyValuePair.Create(name, most))];
        return new NetworkTopologyStrategy(wanted.ToImmutableSortedDictionary(static pair => pair.Key, pair => Math.Min(pair.Value, nodes[pair.Key]), StringComparer.Ordinal));
    }

    public static string Describe(ReplicationStrategy strategy) => strategy is SimpleStrategy simple
        ? $"replication factor {simple.ReplicationFactor}"
        : $"replication {{{string.Join(", ", strategy.FactorsSeenFrom("").Select(static pair => $"'{pair.Key}': {pair.Value}"))}}}";
}
