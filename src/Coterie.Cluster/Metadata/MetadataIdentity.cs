using System.Net;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Metadata;

/// <summary>This node's identity in the metadata log: its id and its peer address.</summary>
public sealed record MetadataIdentity(NodeId Id, IPEndPoint PeerAddress)
{
    /// <summary>Where the node listens. Only if that is the advertised address does it prove that no other process has that one.</summary>
    public IPEndPoint ListeningAddress { get; init; } = PeerAddress;

    /// <summary>This node's address as recorded in the metadata and its voter list, which may differ from the current one.</summary>
    internal IPEndPoint NameIn(ClusterMetadata metadata) => metadata.Nodes.GetValueOrDefault(Id)?.PeerAddress ?? PeerAddress;

    /// <summary>Whether this node is a voter. After an address change it votes only if the format level supports address changes; below that level, members
    /// identify voters by address and could mistake it for another voter.</summary>
    internal bool IsVoter(ClusterMetadata metadata)
    {
        var name = NameIn(metadata);
        return metadata.Voters.Contains(name) && (name.Equals(PeerAddress) || metadata.FormatLevel >= ChangeAddresses.Since);
    }
}
