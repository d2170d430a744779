using Coterie.Cluster;
using Coterie.Repair.RaftGroups;
using Microsoft.Extensions.Logging;

namespace Coterie.Repair;

/// <summary>The dependencies of the anti-entropy service.</summary>
public sealed record RepairParts
{
    public required ClusterContext Cluster { get; init; }

    /// <summary>Generates digest salts.</summary>
    public required Random Random { get; init; }

    public required RepairCounters Counters { get; init; }

    public required ILogger Logger { get; init; }

    /// <summary>Called when an invariant is broken. The node's owner must then stop it.</summary>
    public required Action<Exception> Broken { get; init; }

    /// <summary>Chooses the floor and the cut of each exchange.</summary>
    public required BacklogWatch Backlog { get; init; }

    /// <summary>Compares the members of Raft groups for a requested repair. Null to leave leader-based keyspaces out.</summary>
    public GroupComparisons? Groups { get; init; }

    /// <summary>Returns the number of hints that this node has delivered or received so far.</summary>
    public Func<long> HintsExchanged { get; init; } = static () => 0;

    public RepairOptions Options { get; init; } = new();
}
