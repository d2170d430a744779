using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>The number of replicas, each on its own node, that a keyspace needs in one data centre or in the whole cluster.</summary>
/// <param name="Datacenter">Null for anywhere in the cluster.</param>
public readonly record struct CopyPlace(string? Datacenter, int Copies)
{
    public string Name => Datacenter is null ? "cluster" : $"data centre '{Datacenter}'";

    public static IEnumerable<CopyPlace> Of(ReplicationStrategy replication) => replication switch
    {
        NetworkTopologyStrategy topology => topology.ReplicationFactors.Select(static pair => new CopyPlace(pair.Key, pair.Value)),
        SimpleStrategy simple => [new CopyPlace(null, simple.ReplicationFactor)],
        _ => [],
    };

    public bool Has(NodeInfo node) => Datacenter is null || node.Datacenter == Datacenter;

    /// <summary>The number of replicas that can be placed on these nodes.</summary>
    public int CopiesOn(IEnumerable<NodeInfo> nodes) => Math.Min(Copies, nodes.Count(Has));
}
