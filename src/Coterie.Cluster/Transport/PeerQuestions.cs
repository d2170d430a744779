using System.Buffers;
using System.Net;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Transport;

/// <summary>Sends an admin request to another node (<see cref="Verb.Question"/>).</summary>
public static class PeerQuestions
{
    /// <returns>The peer's reply. If there is none, a reply that says why, with <c>IsFromPeer</c> false.</returns>
    public static async ValueTask<(NodeQuestionReply Reply, bool IsFromPeer)> AskAsync(
        IMessenger? messenger, ClusterMetadata metadata, NodeId peer, NodeQuestion question, TimeSpan maxWait,
        CancellationToken cancellationToken)
    {
        if (!metadata.Nodes.TryGetValue(peer, out var known) || messenger is null)
        {
            return Failure(HttpStatusCode.NotFound, $"the cluster has no node {peer}");
        }

        var body = new ArrayBufferWriter<byte>();
        question.Write(body);
        var reply = await messenger.AskAsync(peer, Verb.Question, body.WrittenSpan, maxWait, cancellationToken);
        return reply.Status switch
        {
            ReplyStatus.Ok => Read(reply.Body),
            ReplyStatus.Failed => Failure(
                HttpStatusCode.NotImplemented,
                $"{known.Label} runs an earlier version, which other nodes cannot query: "
                + $"it answers at its admin address {known.AdminAddress} only"),
            ReplyStatus.Overloaded => NoAnswer("is too busy to answer"),
            _ when !known.HasAddress => NoAnswer("is down, and another member has its last address"),
            ReplyStatus.Unreachable or ReplyStatus.Lost => NoAnswer($"cannot be reached at {known.PeerAddress}"),
            _ => NoAnswer("did not answer in time"),
        };

        (NodeQuestionReply, bool) NoAnswer(string why) => Failure(HttpStatusCode.GatewayTimeout, $"{known.Label} {why}");
    }

    private static (NodeQuestionReply, bool) Read(byte[] body)
    {
        try
        {
            return (NodeQuestionReply.Read(body), true);
        }
        catch (MalformedDataException malformed)
        {
            return Failure(HttpStatusCode.BadGateway, $"the answer cannot be read: {malformed.Message}");
        }
    }

    private static (NodeQuestionReply, bool) Failure(HttpStatusCode status, string why) =>
        (NodeQuestionReply.Line((int)status, why), false);
}
