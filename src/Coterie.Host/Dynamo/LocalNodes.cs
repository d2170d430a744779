using Coterie.Model.Metadata;

namespace Coterie.Host.Dynamo;

/// <summary>Where balancing libraries may send requests: the answer of <c>/localnodes</c>.</summary>
internal static class LocalNodes
{
    /// <summary>Without the nodes that have no tokens: one that joins is alive long before it serves.</summary>
    /// <param name="rack">Null: any.</param>
    public static IEnumerable<string> Among(IEnumerable<NodeInfo> alive, string datacenter, string? rack) =>
        alive.Where(node => !node.Tokens.IsEmpty && node.Datacenter == datacenter && (rack ?? node.Rack) == node.Rack).Select(static node => node.CqlAddress.Address.ToString()).Distinct();
}
