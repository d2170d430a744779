using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Where a keyspace has copies, each on a node of its own: so many nodes must be there.</summary>
/// <param name="Datacenter">Null: anywhere in the cluster.</param>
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

    /// <summary>How many of them can have a copy.</summary>
    public int CopiesOn(IEnumerable<NodeInfo> nodes) => Math.Min(Copies, nodes.Count(Has));
}
