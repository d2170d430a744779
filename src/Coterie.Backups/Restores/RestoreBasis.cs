using System.Security.Cryptography;
using System.Text;
using Coterie.Backups.Context;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;

namespace Coterie.Backups.Restores;

/// <summary>
/// Computes the basis of a restore's position: a digest of the parts that are read, the target table, the members, the ring and the
/// members' last losses of writes. A recorded position is valid only while the basis stays the same.
/// </summary>
internal static class RestoreBasis
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Asks each live member for the incarnation that it took when it last lost writes.</summary>
    /// <returns>The answer of each member that answers.</returns>
    public static async Task<Dictionary<NodeId, byte[]>> AskLossesAsync(BackupContext node, CancellationToken cancellationToken)
    {
        var asked = node.Metadata.Nodes.Keys.Where(node.IsAlive).ToList();
        var replies = await Task.WhenAll(
            asked.Select(member => node.Messenger.AskAsync(member, Verb.LastLoss, [], Timeout, cancellationToken)));
        return asked.Zip(replies).Where(static one => one.Second.Status == ReplyStatus.Ok)
            .ToDictionary(static one => one.First, static one => one.Second.Body);
    }

    /// <summary>Whether a member that answered both times has lost writes in between.</summary>
    public static bool HasNewLoss(Dictionary<NodeId, byte[]> before, Dictionary<NodeId, byte[]> after) =>
        before.Any(one => after.TryGetValue(one.Key, out var now) && !now.SequenceEqual(one.Value));

    /// <returns>Null if a member has not said whether it has lost writes.</returns>
    public static string? IfKnown(
        StorageId storage, IEnumerable<NodeId> parts, ClusterMetadata cluster, Dictionary<NodeId, byte[]> losses) =>
        cluster.Nodes.Keys.All(losses.ContainsKey) ? Of(storage, parts, cluster, cluster.Nodes.Keys.SelectMany(one => losses[one])) : null;

    /// <param name="losses">The members' answers to <see cref="Verb.LastLoss"/>, in the order of their ids.</param>
    public static string Of(StorageId storage, IEnumerable<NodeId> parts, ClusterMetadata cluster, IEnumerable<byte> losses)
    {
        var text = $"{storage.Value};{string.Join(',', parts.Order())};{string.Join(',', cluster.Nodes.Keys)};{cluster.Ring.Epoch.Value};";
        return Convert.ToHexStringLower(SHA256.HashData([.. Encoding.UTF8.GetBytes(text), .. losses]).AsSpan(0, 8));
    }
}
