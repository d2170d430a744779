using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Stores;

/// <summary>The dependencies of <see cref="OldStoreWatch"/> and <see cref="TimelineWatch"/>.</summary>
public sealed record StoreWatchParts
{
    public required ClusterContext Cluster { get; init; }

    public required IPeerLinks Links { get; init; }

    public required StoreGate Gate { get; init; }

    public required PeerTimelines PeerTimelines { get; init; }

    public required OwnStore Store { get; init; }

    public required OwnTimeline Timeline { get; init; }

    public required UncheckedWrites UncheckedWrites { get; init; }

    /// <summary>Returns the members that get this node's heartbeats. They are its witnesses.</summary>
    public required Func<IReadOnlySet<NodeId>> Watched { get; init; }

    /// <summary>Returns the metadata epoch that a peer last reported.</summary>
    public required Func<NodeId, Epoch?> EpochOf { get; init; }

    /// <summary>Whether the node has resumed a lost store's identity, and the voters have not recorded that yet.</summary>
    public required Func<bool> IsResuming { get; init; }

    /// <summary>Called when the store is held. It may be moved away next, and the node's identity must outlast it.</summary>
    public required Action Held { get; init; }

    /// <summary>Whether the node serves clients, and is not refilling a lost store.</summary>
    public required Func<bool> HasItsData { get; init; }

    /// <summary>Whether another process may answer as this member. This node is then a duplicate, which must not be refilled.</summary>
    public required Func<CancellationToken, Task<bool>> MayRunElsewhere { get; init; }

    /// <summary>Stops the node for an <see cref="OldStoreException"/> or a <see cref="RestartException"/>.</summary>
    public required Action<Exception> Stop { get; init; }

    /// <summary>How long a witness may take to answer.</summary>
    public required TimeSpan Timeout { get; init; }

    public required ILogger Logger { get; init; }
}
