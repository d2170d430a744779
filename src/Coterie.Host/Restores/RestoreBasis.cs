using System.Security.Cryptography;
using System.Text;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Node;

namespace Coterie.Host.Restores;

/// <summary>A digest of where a table's restored rows came from and where they went. A position counts only while it is the same.</summary>
internal static class RestoreBasis
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <returns>Null if the format level has no positions, or a member does not say whether it has lost writes.</returns>
    public static async Task<string?> AskAsync(
        CoterieNode node, StorageId storage, IEnumerable<NodeId> parts, CancellationToken cancellationToken)
    {
        var cluster = node.Metadata;
        if (cluster.FormatLevel < RestoreMark.PositionSince || node is not { Messenger: { } messenger, Liveness: { } liveness }
            || !cluster.Nodes.Keys.All(liveness.IsAlive))
        {
            return null;
        }

        var replies = await Task.WhenAll(
            cluster.Nodes.Keys.Select(member => messenger.AskAsync(member, Verb.LastLoss, [], Timeout, cancellationToken)));
        return replies.All(static reply => reply.Status == ReplyStatus.Ok)
            ? Of(storage, parts, cluster, replies.SelectMany(static reply => reply.Body))
            : null;
    }

    /// <param name="losses">The members' answers to <see cref="Verb.LastLoss"/>, in the order of their ids.</param>
    public static string Of(StorageId storage, IEnumerable<NodeId> parts, ClusterMetadata cluster, IEnumerable<byte> losses)
    {
        var text = $"{storage.Value};{string.Join(',', parts.Order())};{string.Join(',', cluster.Nodes.Keys)};{cluster.Ring.Epoch.Value};";
        return Convert.ToHexStringLower(SHA256.HashData([.. Encoding.UTF8.GetBytes(text), .. losses]).AsSpan(0, 8));
    }
}
