using System.Net;

namespace Coterie.Cluster.Transport;

/// <summary>Awaitable request/reply helpers for infrequent calls. The data path uses pooled objects instead.</summary>
public static class PeerRequests
{
    public static async Task<ReplyQueue.Reply> AskAsync(
        this IMessenger messenger, IPEndPoint target, Verb verb, byte[] body, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var replies = new ReplyQueue(1);
        messenger.SendTo(target, verb, body, timeout, replies, 0);
        return await replies.NextAsync(cancellationToken);
    }

    public static Task<ReplyQueue.Reply> AskAsync(
        this IMessenger messenger, NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var replies = new ReplyQueue(1);
        messenger.Send(target, verb, body, timeout, replies, 0);
        return replies.NextAsync(cancellationToken);
    }

    /// <param name="placed">The epoch under which the target was chosen.</param>
    public static Task<ReplyQueue.Reply> AskAsync(this IMessenger messenger, NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, Epoch placed, CancellationToken cancellationToken)
    {
        var replies = new ReplyQueue(1);
        messenger.Send(target, verb, body, timeout, replies, 0, placed);
        return replies.NextAsync(cancellationToken);
    }
}
