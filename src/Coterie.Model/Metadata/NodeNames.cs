using System.Net;

namespace Coterie.Model.Metadata;

/// <summary>Resolves the node names that operators type.</summary>
public static class NodeNames
{
    /// <summary>Finds a node by id or address, with or without a port. Null if no match is unique: nodes may share an IP.</summary>
    public static T? Find<T>(IEnumerable<T> nodes, string name, Func<T, string> idOf, Func<T, IEnumerable<IPEndPoint>> addressesOf)
        where T : class
    {
        var address = IPEndPoint.TryParse(name, out var parsed) ? parsed : null;
        var found = nodes.Where(node => string.Equals(idOf(node), name, StringComparison.OrdinalIgnoreCase)
            || (address is not null && addressesOf(node).Any(one => one.Address.Equals(address.Address) && (address.Port == 0 || one.Port == address.Port)))).ToList();
        return found.Count == 1 ? found[0] : null;
    }
}
