using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Backups.Restores;

/// <summary>Fits a keyspace's replication to the target cluster's nodes and data centres, so that all replicas can be written.</summary>
internal static class ReplicationFit
{
    /// <summary>Returns the keyspace to create. A factor that was capped is provisional, and so is one that was in the backup.</summary>
    public static KeyspaceSchema Of(KeyspaceSchema keyspace, ClusterMetadata metadata)
    {
        var (factors, provisional) = (ImmutableSortedDictionary.CreateBuilder<string, int>(StringComparer.Ordinal), new List<string>());
        foreach (var (place, wasProvisional) in Wanted(keyspace, metadata))
        {
            var (name, copies) = (place.Datacenter ?? ProvisionalFactors.Anywhere, place.CopiesOn(metadata.Nodes.Values));
            factors.Add(name, copies);
            if (wasProvisional || copies < place.Copies)
            {
                provisional.Add(name);
            }
        }

        ReplicationStrategy replication = keyspace.RequestedReplication is SimpleStrategy
            ? new SimpleStrategy(factors[ProvisionalFactors.Anywhere])
            : new NetworkTopologyStrategy(factors.ToImmutable());
        return new KeyspaceSchema(keyspace.Name, replication)
        {
            DurableWrites = keyspace.DurableWrites,
            Consistency = keyspace.Consistency,
            Provisional = ProvisionalFactors.Among(provisional, replication),
        };
    }

    public static string Describe(ReplicationStrategy strategy) => strategy is SimpleStrategy simple
        ? $"replication factor {simple.ReplicationFactor}"
        : $"replication {{{string.Join(", ", strategy.FactorsSeenFrom("").Select(static pair => $"'{pair.Key}': {pair.Value}"))}}}";

    private static IEnumerable<(CopyPlace Place, bool IsProvisional)> Wanted(KeyspaceSchema keyspace, ClusterMetadata metadata)
    {
        var places = CopyPlace.Of(keyspace.RequestedReplication).ToList();
        if (places.FindAll(place => metadata.Nodes.Values.Any(place.Has)) is [_, ..] here)
        {
            return here.Select(place => (place, keyspace.Provisional.Contains(place.Datacenter ?? ProvisionalFactors.Anywhere)));
        }

        // If none of the original data centres exists here, each local one gets the highest original replication factor.
        var most = places.Max(static place => place.Copies);
        return metadata.Nodes.Values.Select(static node => node.Datacenter).Distinct()
            .Select(datacenter => (new CopyPlace(datacenter, most), !keyspace.Provisional.IsEmpty));
    }
}
