using Coterie.Cluster.Clocks;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Membership;

/// <summary>The dependencies of <see cref="LivenessMonitor"/>.</summary>
public sealed record LivenessParts
{
    public required NodeId Self { get; init; }

    public required IMessenger Messenger { get; init; }

    public required IPeerLinks Links { get; init; }

    public required IMetadataView Metadata { get; init; }

    public required HybridClock Clock { get; init; }

    /// <summary>Returns an upper bound on all node-assigned timestamps that this node has acknowledged.</summary>
    public Func<WriteTimestamp> StampCeiling { get; init; } = static () => default;

    public required ClusterClock Time { get; init; }

    /// <summary>Returns how long this node's disk currently takes to sync or read.</summary>
    public Func<DiskDelay> DiskDelay { get; init; } = static () => default;

    /// <summary>Returns how far this node's store has come.</summary>
    public Func<StoreProgress> OwnStore { get; init; } = static () => default;

    /// <summary>Receives how far a peer's store has come, from each of its heartbeats.</summary>
    public Action<NodeId, StoreProgress> StoreHeard { get; init; } = static (_, _) => { };

    public TransportCounters Traffic { get; init; } = new();

    /// <inheritdoc cref="FailureDetectionOptions.SlowAfter"/>
    public TimeSpan SlowAfter { get; init; } = TimeSpan.FromMilliseconds(200);

    public required ILogger Logger { get; init; }

    public FailureDetectionOptions Options { get; init; } = new();
}
