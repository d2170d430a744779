using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Stores;

/// <summary>The dependencies of <see cref="OldStoreWatch"/>.</summary>
public sealed record StoreWatchParts
{
    public required ClusterContext Cluster { get; init; }

    public required IPeerLinks Links { get; init; }

    public required StoreGate Gate { get; init; }

    public required OwnStore Store { get; init; }

    public required UncheckedWrites UncheckedWrites { get; init; }

    /// <summary>Returns the members that get this node's heartbeats. They are its witnesses.</summary>
    public required Func<IReadOnlySet<NodeId>> Watched { get; init; }

    /// <summary>Whether the node serves clients, and is not refilling a lost store.</summary>
    public required Func<bool> HasItsData { get; init; }

    /// <summary>Whether another process may answer as this member. This node is then a duplicate, which must not be refilled.</summary>
    public required Func<CancellationToken, Task<bool>> MayRunElsewhere { get; init; }

    /// <summary>Stops the node, so that its store can be set aside.</summary>
    public required Action<OldStoreException> Stop { get; init; }

    /// <summary>How long a witness may take to answer.</summary>
    public required TimeSpan Timeout { get; init; }

    public required ILogger Logger { get; init; }
}
