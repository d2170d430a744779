using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Transport;

/// <summary>Provides node addresses and the cluster's id. It is queried on each connect, so changes need no notification.</summary>
public interface IAddressBook
{
    /// <summary>None before bootstrap.</summary>
    ClusterId ClusterId { get; }

    /// <summary>The cluster's format level. Peers that cannot read it are refused.</summary>
    FormatLevel FormatLevel { get; }

    /// <summary>The node's peer address; null if it is not a member.</summary>
    IPEndPoint? Find(NodeId node);

    /// <summary>Null if the node is not a member.</summary>
    NodeInfo? MemberOf(NodeId node) => null;

    /// <inheritdoc cref="NameResolver.Resolve"/>
    IPEndPoint? Resolve(MemberName name) => null;

    /// <inheritdoc cref="NameResolver.IsUnresolved"/>
    bool IsUnresolved(MemberName name) => false;
}

/// <summary>The address book that follows the cluster metadata.</summary>
public sealed class MetadataAddressBook(IMetadataView metadata, NameResolver names) : IAddressBook
{
    public ClusterId ClusterId => metadata.Current.ClusterId;

    public FormatLevel FormatLevel => metadata.Current.FormatLevel;

    public IPEndPoint? Find(NodeId node) => metadata.Current.Nodes.GetValueOrDefault(node)?.PeerAddress;

    public NodeInfo? MemberOf(NodeId node) => metadata.Current.Nodes.GetValueOrDefault(node);

    public IPEndPoint? Resolve(MemberName name) => names.Resolve(name);

    public bool IsUnresolved(MemberName name) => names.IsUnresolved(name);
}
