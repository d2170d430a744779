using System.Net;
using static Coterie.Model.Metadata.ChangeOutcome;

namespace Coterie.Model.Metadata;

/// <summary>
/// Applies changes of members' names and addresses to the metadata. Invariant: no two members have the same name or the same peer address.
/// The address must be unique because the metadata lists voters by it.
/// </summary>
internal static class AddressTransition
{
    public static ChangeOutcome Apply(ClusterMetadata metadata, ChangeAddresses change)
    {
        if (!metadata.Nodes.TryGetValue(change.Node, out var before))
        {
            return Refused(metadata, ChangeRefusal.Invalid, $"{change.Node} is not a member of the cluster");
        }

        var after = before with
        {
            PeerAddress = change.PeerAddress,
            CqlAddress = change.CqlAddress,
            AdminAddress = change.AdminAddress,
            Name = change.Name,
        };
        return Conflict(metadata, after) is { } conflict ? Refused(metadata, ChangeRefusal.Invalid, conflict)
            : after == before ? NothingToDo(metadata)
            : Done(Record(metadata, after));
    }

    /// <summary>Why the node cannot have its name or address; null if it can. Named members may take each other's addresses.</summary>
    public static string? Conflict(ClusterMetadata metadata, NodeInfo node)
    {
        if (metadata.MemberWith(node.Name) is { } namesake && namesake != node.Id)
        {
            return $"The name {node.Name} belongs to another member, {namesake}";
        }

        return HolderOfAddress(metadata, node) is { } holder && (node.Name is null || holder.Name is null)
            ? $"The peer address {node.PeerAddress} belongs to another member, {holder.Id}"
            : null;
    }

    /// <summary>Adds or updates a node that has no conflict. The previous holder of its address is left without one.</summary>
    public static ClusterMetadata Record(ClusterMetadata metadata, NodeInfo node)
    {
        if (HolderOfAddress(metadata, node) is { } holder)
        {
            var placeholder = UnusedPlaceholder(metadata);
            metadata = Record(metadata, holder with { PeerAddress = placeholder, CqlAddress = placeholder });
        }

        var before = metadata.Nodes.GetValueOrDefault(node.Id)?.PeerAddress;
        return metadata with
        {
            Nodes = metadata.Nodes.SetItem(node.Id, node),
            Voters = [.. metadata.Voters.Select(voter => voter.Equals(before) ? node.PeerAddress : voter)],
        };
    }

    private static NodeInfo? HolderOfAddress(ClusterMetadata metadata, NodeInfo node) =>
        metadata.MemberAt(node.PeerAddress) is { } holder && holder != node.Id ? metadata.Nodes[holder] : null;

    private static IPEndPoint UnusedPlaceholder(ClusterMetadata metadata) => Enumerable.Range(1, metadata.Nodes.Count + 1)
        .Select(static port => new IPEndPoint(IPAddress.Any, port))
        .Except(metadata.Nodes.Values.Select(static node => node.PeerAddress))
        .First();
}
