using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Coordinator.Routing;
using Coterie.Model.Time;
using Coterie.Server.Access;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Services;

/// <summary>The parts of a node that both APIs need to execute requests.</summary>
internal record ExecutionServices
{
    public required ClusterContext Cluster { get; init; }

    public required MetadataService Metadata { get; init; }

    /// <summary>Knows whether this node is unsure of the time.</summary>
    public required LivenessMonitor Heartbeats { get; init; }

    /// <summary>Returns whether the node serves clients.</summary>
    public required Func<ServiceStatus> Status { get; init; }

    public required Coordinators Coordinators { get; init; }

    public required AccessServices Access { get; init; }

    public required HybridClock Clock { get; init; }

    public TimeProvider Time => Cluster.Time;

    /// <summary>The clock for evaluating TTLs if a request supplies no time. Null to use <see cref="Time"/>.</summary>
    public required TimeProvider? ExpiryTime { get; init; }

    public required string LocalDatacenter { get; init; }

    public required RequestTimeouts Timeouts { get; init; }

    public required ServerCounters Counters { get; init; }

    public required ILogger Log { get; init; }

    /// <summary>Stops the node. Called when an invariant is broken.</summary>
    public required Action<Exception> Fatal { get; init; }

    /// <summary>Cancelled when the node stops.</summary>
    public required CancellationToken Stopping { get; init; }
}
