using System.Net;

namespace Coterie.Host.Admin;

/// <summary>The node that an admin request is for.</summary>
/// <param name="Contact">The admin address to send the request to.</param>
/// <param name="Peer">The node to which the contact node forwards the request, or null for the contact node itself.</param>
public readonly record struct AdminTarget(IPEndPoint Contact, PeerReport? Peer)
{
    /// <summary>Targets the node that listens at this address.</summary>
    public static implicit operator AdminTarget(IPEndPoint contact) => new(contact, null);
}
