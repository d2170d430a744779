using Coterie.Cluster.Membership;
using Coterie.Model.Metadata;

namespace Coterie.Host.Dynamo;

/// <summary>Builds the response of <c>/localnodes</c>: the nodes to which load-balancing clients may send requests.</summary>
internal static class LocalNodes
{
    /// <summary>Lists the preferred hosts, excluding nodes without tokens: a joining node is alive long before it serves.</summary>
    /// <param name="rack">The rack to filter by, or null for any.</param>
    public static IEnumerable<string> Among(IEnumerable<NodeInfo> members, ILiveness liveness, string datacenter, string? rack)
    {
        var local = members.Where(node => !node.Tokens.IsEmpty && node.Datacenter == datacenter && (rack ?? node.Rack) == node.Rack)
            .Where(static node => node.HasAddress)
            .ToDictionary(static node => node.Id);
        return liveness.Preferred(local.Keys).Select(id => local[id].CqlAddress.Address.ToString()).Distinct();
    }
}
