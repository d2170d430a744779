using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Tests.Members;

/// <summary>The partition with the <c>bigint</c> key 0, which scripts follow through a move.</summary>
internal static class ZeroKey
{
    public static Token Token { get; } = Partitioner.TokenOf(new byte[sizeof(long)]);

    /// <summary>The partition's replicas, in placement order. All nodes must be running.</summary>
    public static List<SimulatedNode> ReplicasIn(string keyspace, SimulatedCluster cluster)
    {
        var replicas = cluster.Nodes[0].Node!.Maps!.For(keyspace)!.Lookup(Token);
        return [.. replicas.Nodes.Select(id => cluster.Nodes.Single(node => node.Node!.Id == id))];
    }
}
