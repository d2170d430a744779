using System.Collections.Immutable;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Staleness;
using Coterie.Cluster.Transport;

namespace Coterie.Cluster;

/// <summary>This node's view of the cluster, and its means to reach the other nodes.</summary>
public sealed record ClusterContext
{
    public required NodeId Self { get; init; }

    public required IMessenger Messenger { get; init; }

    public required IMetadataView Metadata { get; init; }

    /// <summary>Fetches the metadata of the highest epoch that a peer's message has carried. Completes at once if this node has it.</summary>
    public required Func<ValueTask> CatchUpAsync { get; init; }

    public required ReplicaMaps Maps { get; init; }

    public required ILiveness Liveness { get; init; }

    public Distances Distances => new(Metadata, Liveness);

    /// <summary>Whether this node is leaving the cluster, or has left it.</summary>
    public bool IsLeaving => Metadata.Current is var current && (current.Ring.Leaving.Contains(Self) || !current.Nodes.ContainsKey(Self));

    public required Receipts Receipts { get; init; }

    public DepartureGate Gate { get; init; } = new();

    /// <summary>Returns the members that are known to have started on an empty store, and to lack some of their ranges still.</summary>
    public Func<ImmutableHashSet<NodeId>> Emptied { get; init; } = static () => [];

    public required TimeProvider Time { get; init; }

    public required IdSource Ids { get; init; }

    /// <summary>Whether the node is a member in another data centre than this node.</summary>
    public bool IsFar(NodeId node) => Metadata.Current.AreFarApart(Self, node);
}
