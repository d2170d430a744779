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

        var question = new NodeQuestion(path, body);
        var (reply, isFromPeer) = await PeerQuestions.AskAsync(messenger(), metadata(), peer, question, maxWait, cancellationToken);
        return AdminAnswer.Of(reply) with { By = isFromPeer ? peer : null };
    }
}
