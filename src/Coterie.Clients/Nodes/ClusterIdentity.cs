using System.Net;
using Coterie.Protocol;

namespace Coterie.Clients.Nodes;

/// <summary>
/// Decides whether the node at an address belongs to the client's cluster. The address does not tell: members exchange addresses, and an
/// address that is advertised inside a container may lead to another cluster of the same name outside it.
/// </summary>
internal sealed class ClusterIdentity(CoterieClientOptions options)
{
    private readonly string[] _configuredHosts =
    [
        .. options.ContactPoints.Where(static contact => !IPEndPoint.TryParse(contact, out _))
            .Select(static contact => ClientEnvironment.Split(contact, 0).Host).Append(options.TlsHost).OfType<string>(),
    ];

    private volatile HashSet<Guid?> _members = [];
    private volatile string[] _memberHosts = [];
    private volatile IPEndPoint[] _contacts = [];
    private string? _name = options.ClusterName;

    /// <summary>
    /// The current addresses of the contact points while the client has no connection and is trying them; otherwise empty. An unknown node
    /// is accepted at these addresses, because the cluster may have been recreated.
    /// </summary>
    public IPEndPoint[] Contacts
    {
        get => _contacts;
        set => _contacts = value;
    }

    public void Learn(List<(IPEndPoint Address, NodeRow Row)> rows, NameRow[] names)
    {
        var addresses = rows.Skip(1).Select(static row => row.Address.Address).Append(rows[0].Row.RpcAddress).OfType<IPAddress>();
        _memberHosts = [.. names.Select(static name => name.Host), .. addresses.Select(static address => address.ToString())];
        _members = [.. rows.Select(static row => row.Row.HostId)];
        _contacts = [];
    }

    public bool IsMember(Guid? hostId) => _members.Contains(hostId);

    /// <summary>
    /// Returns the address with the other names that a TLS certificate there may have: that of a contact point, or any member's name or
    /// address.
    /// </summary>
    public IPEndPoint WithHosts(IPEndPoint address) =>
        options.UsesTls ? new NamedEndPoint(address, [.. NamedEndPoint.HostsOf(address), .. _configuredHosts, .. _memberHosts]) : address;

    /// <exception cref="IOException">The node belongs to another cluster.</exception>
    public void Check(IPEndPoint address, IdentityRow? node)
    {
        var name = node?.ClusterName;
        if ((Interlocked.CompareExchange(ref _name, name, null) ?? name) != name)
        {
            throw new IOException($"{address} belongs to the cluster '{name}', not to '{_name}'");
        }

        if (!_contacts.Contains(address) && !IsMember(node?.HostId))
        {
            throw new IOException($"The node at {address} is not a known member; it may belong to another cluster named '{name}'");
        }
    }
}
