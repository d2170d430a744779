using System.Net;

namespace Coterie.Model.Metadata;

/// <summary>Resolves the node names that operators type.</summary>
public static class NodeNames
{
    /// <summary>
    /// Finds a node by its id, by an address or its name with or without the port, or else by the first label of its name.
    /// Null if no match is unique: nodes may share a host.
    /// </summary>
    /// <param name="nameOf">A node's name as HOST:PORT; null if it has none.</param>
    public static T? Find<T>(
        IEnumerable<T> nodes, string name, Func<T, string> idOf, Func<T, string?> nameOf, Func<T, IEnumerable<IPEndPoint>> addressesOf)
        where T : class
    {
        var address = IPEndPoint.TryParse(name, out var parsed) ? parsed : null;
        var all = nodes.ToList();
        var found = all.FindAll(node =>
            IsTyped(idOf(node)) || IsTyped(nameOf(node)) || IsTyped(HostOf(nameOf(node))) || addressesOf(node).Any(IsTypedAddress));
        return (found.Count > 0 ? found : all.FindAll(node => IsTyped(FirstLabel(nameOf(node))))) is [var only] ? only : null;

        bool IsTyped(string? text) => string.Equals(text, name, StringComparison.OrdinalIgnoreCase);

        bool IsTypedAddress(IPEndPoint one) =>
            address is not null && one.Address.Equals(address.Address) && (address.Port == 0 || one.Port == address.Port);
    }

    /// <summary>Finds a member in the same way.</summary>
    public static NodeInfo? Find(IEnumerable<NodeInfo> members, string name) => Find(
        members, name, static node => node.Id.ToString(), static node => node.Name?.ToString(),
        static node => [node.CqlAddress, node.PeerAddress, node.AdminAddress]);

    /// <summary>The shortest form of a member's name that no other member shares. Null if the member has no name.</summary>
    public static string? Shortest(NodeInfo member, IEnumerable<NodeInfo> members)
    {
        if (member.Name is not { } name)
        {
            return null;
        }

        var label = FirstLabel(name.Host);
        var alike = members.Where(other => other.Id != member.Id && FirstLabel(other.Name?.Host) == label).ToList();
        return alike.Count == 0 ? label : alike.Exists(other => other.Name!.Host == name.Host) ? name.ToString() : name.Host;
    }

    /// <summary>A member's name without its port.</summary>
    public static string? HostOf(string? name) => name?.Split(':')[0];

    private static string? FirstLabel(string? name) => name?.Split('.', ':')[0];
}
