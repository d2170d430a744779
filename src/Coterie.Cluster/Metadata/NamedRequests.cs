using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Metadata;

/// <summary>Sends the requests in which a node describes itself before it knows the cluster's format level.</summary>
internal static class NamedRequests
{
    /// <summary>
    /// Sends a request that describes this node. If it fails and contained the node's name, it is sent again without the name, because
    /// versions before 0.11.0 reject a name as malformed.
    /// </summary>
    public static async Task<ReplyQueue.Reply> IntroduceAsync(
        this IMessenger messenger, NodeInfo self, IPEndPoint peer, Verb verb, Func<NodeInfo, byte[]> encode, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var reply = await messenger.AskAsync(peer, verb, encode(self), timeout, cancellationToken);
        return reply.Status == ReplyStatus.Failed && self.Name is not null
            ? await messenger.AskAsync(peer, verb, encode(self with { Name = null }), timeout, cancellationToken)
            : reply;
    }
}
