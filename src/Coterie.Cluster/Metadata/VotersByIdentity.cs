using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Routes messages for a voter's recorded address by its node id. This reaches the member wherever it is now, and never another node at its
/// old address, whose vote would count twice. Before bootstrap, only addresses are known.
/// </summary>
/// <param name="metadata">The metadata of the epoch that named the voters.</param>
internal sealed class VotersByIdentity(IMessenger messenger, ClusterMetadata metadata) : IMessenger
{
    public void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        messenger.Send(target, verb, body, timeout, sink, slot);

    public void SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        if (metadata.MemberAt(target) is { } member)
        {
            messenger.Send(member, verb, body, timeout, sink, slot);
        }
        else
        {
            messenger.SendTo(target, verb, body, timeout, sink, slot);
        }
    }
}
