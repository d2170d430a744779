using Coterie.Model.Metadata;

namespace Coterie.Host.Dynamo;

/// <summary>Builds the response of <c>/localnodes</c>: the nodes to which load-balancing clients may send requests.</summary>
internal static class LocalNodes
{
    /// <summary>Lists the hosts, excluding nodes without tokens: a joining node is alive long before it serves.</summary>
    /// <param name="rack">The rack to filter by, or null for any.</param>
    public static IEnumerable<string> Among(IEnumerable<NodeInfo> alive, string datacenter, string? rack) =>
        alive.Where(node => !node.Tokens.IsEmpty && node.Datacenter == datacenter && (rack ?? node.Rack) == node.Rack).Select(static node => node.CqlAddress.Address.ToString()).Distinct();
}
