using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin.Peers;

/// <summary>
/// Forwards admin requests under <c>/nodes/ID</c> to that node over the peer connection. Any node can therefore answer for the whole
/// cluster, and admin addresses need not be reachable from other machines.
/// </summary>
internal sealed class PeerAdminProxy(Func<ClusterMetadata> metadata, Func<IMessenger?> messenger)
{
    public static string PathOf(string id) => $"/nodes/{id}";

    /// <summary>Splits a path that starts with <see cref="PathOf"/> into the node id and the rest.</summary>
    public static bool TryRead(string path, out NodeId peer, [NotNullWhen(true)] out string? rest)
    {
        var start = PathOf("").Length;
        var end = path.StartsWith(PathOf(""), StringComparison.Ordinal) ? path.IndexOf('/', start) : -1;
        if (end < 0 || !Guid.TryParseExact(path[start..end], "D", out var id))
        {
            (peer, rest) = (default, null);
            return false;
        }

        (peer, rest) = (new NodeId(id), path[end..]);
        return true;
    }

    /// <param name="maxWait">How long to wait for the peer's reply.</param>
    public async ValueTask<AdminAnswer> AskAsync(NodeId peer, string path, ReadOnlyMemory<byte> body, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        if (!PeerAdminHandler.Allows(path))
        {
            return AdminAnswer.Text(StatusCodes.Status403Forbidden, $"other nodes can only be queried at {PeerAdminHandler.AllowedText}");
        }

        if (!metadata().Nodes.TryGetValue(peer, out var known) || messenger() is not { } peers)
        {
            return AdminAnswer.Text(StatusCodes.Status404NotFound, $"the cluster has no node {peer}");
        }

        var question = new ArrayBufferWriter<byte>();
        new NodeQuestion(path, body).Write(question);
        var reply = await peers.AskAsync(peer, Verb.Question, question.WrittenSpan, maxWait, cancellationToken);
        return reply.Status switch
        {
            ReplyStatus.Ok => Answer(peer, reply.Body),
            ReplyStatus.Failed => AdminAnswer.Text(
                StatusCodes.Status501NotImplemented,
                $"{known.Label} runs an earlier version, which other nodes cannot query: "
                + $"it answers at its admin address {known.AdminAddress} only"),
            ReplyStatus.Overloaded => AdminAnswer.Text(StatusCodes.Status504GatewayTimeout, $"{known.Label} is too busy to answer"),
            _ when !known.HasAddress =>
                AdminAnswer.Text(StatusCodes.Status504GatewayTimeout, $"{known.Label} is down, and another member has its last address"),
            ReplyStatus.Unreachable or ReplyStatus.Lost => AdminAnswer.Text(StatusCodes.Status504GatewayTimeout, $"{known.Label} cannot be reached at {known.PeerAddress}"),
            _ => AdminAnswer.Text(StatusCodes.Status504GatewayTimeout, $"{known.Label} did not answer in time"),
        };
    }

    private static AdminAnswer Answer(NodeId peer, byte[] body)
    {
        try
        {
            var reply = NodeQuestionReply.Read(body);
            return new AdminAnswer(reply.Status, reply.ContentType, reply.Text) { By = peer };
        }
        catch (MalformedDataException malformed)
        {
            return AdminAnswer.Text(StatusCodes.Status502BadGateway, $"the answer cannot be read: {malformed.Message}");
        }
    }
}
