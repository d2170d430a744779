using System.Collections.Concurrent;
using System.Net;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Transport;

/// <summary>
/// A messenger's outgoing links, found by node id or, if created before ids were known, by address. A request to a member's address reuses
/// the member's link, to avoid a second connection.
/// </summary>
/// <remarks>Copy-on-write, since it rarely changes. Reads take no lock.</remarks>
internal sealed class LinkTable(TransportContext context, HeldRequests held, Action<PeerLink, PeerSession> lost)
{
    private static readonly int LinksMax = Limits.NodesMax * Enum.GetValues<ConnectionClass>().Length * 2;

    private readonly TrackedLock _lock = new();
    private readonly ConcurrentDictionary<(NodeId Node, ConnectionClass Class), PeerLink> _members = new();
    private PeerLink[] _all = [];
    private bool _stopped;

    public ReadOnlySpan<PeerLink> All => Volatile.Read(ref _all);

    /// <summary>Finds or creates the link to a node; null if it is not a member.</summary>
    public PeerLink? Find(NodeId node, ConnectionClass connection)
    {
        if (_members.TryGetValue((node, connection), out var link))
        {
            // Check for a new address only while no connection is open.
            if (link.Session is null && context.Addresses.Find(node) is { } now)
            {
                link.MoveTo(now);
            }

            return link;
        }

        return context.Addresses.Find(node) is { } address ? Add(node, address, connection) : null;
    }

    /// <summary>
    /// Creates the link to a node that this node's metadata does not list yet, at the address from that node's handshake. Null if there has
    /// been no handshake, or this node has no cluster.
    /// </summary>
    public PeerLink? AddAnnounced(NodeId node, ConnectionClass connection) =>
        context.Addresses.ClusterId != ClusterId.None && context.Announced.Of(node) is { } address ? Add(node, address, connection) : null;

    /// <summary>Finds or creates the link to an address; null if there are too many links.</summary>
    public PeerLink? Find(IPEndPoint address, ConnectionClass connection)
    {
        PeerLink? found = null;
        foreach (var link in All)
        {
            if (link.Class == connection && Reaches(link, address) && (found is null || link.Expected is not null))
            {
                found = link;
            }
        }

        return found ?? Add(null, address, connection);
    }

    public async Task StopAsync()
    {
        PeerLink[] all;
        using (_lock.Enter())
        {
            _stopped = true;
            all = _all;
        }

        foreach (var link in all)
        {
            await link.StopAsync();
        }
    }

    /// <summary>A named member's link counts only while it is connected, because its address may have passed to another node.</summary>
    private static bool Reaches(PeerLink link, IPEndPoint address) =>
        link.Remote.Equals(address) && (link.Name is null || link.Session is { IsEstablished: true });

    private PeerLink? Add(NodeId? node, IPEndPoint address, ConnectionClass connection)
    {
        using (_lock.Enter())
        {
            foreach (var link in _all)
            {
                if (link.Class == connection && link.Expected == node && (node is not null || link.Remote.Equals(address)))
                {
                    return link;
                }
            }

            if (_all.Length >= LinksMax)
            {
                // Each restart of a peer at a new address leaves a link behind.
                _all = Array.FindAll(_all, static link => link.Expected is not null || !link.StopIfIdle());
            }

            if (_stopped || _all.Length >= LinksMax)
            {
                return null;
            }

            var added = new PeerLink(context, connection, node, address, held);
            added.Lost += lost;
            _all = [.. _all, added];
            if (node is { } member)
            {
                _members[(member, connection)] = added;
            }

            return added;
        }
    }
}
