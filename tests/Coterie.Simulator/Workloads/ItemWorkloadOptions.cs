using Coterie.Dynamo.Tables;

namespace Coterie.Simulator.Workloads;

/// <summary>What the clients of <see cref="ItemWorkload"/> do.</summary>
public sealed record ItemWorkloadOptions
{
    public TableMode Mode { get; init; }

    public int Clients { get; init; } = 5;

    /// <summary>Pause between two requests of a client, at most.</summary>
    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>After so long the clients go on to other items, so that no later write mends what a fault has left behind.</summary>
    public TimeSpan Round { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Of all requests.</summary>
    public double TransactionShare { get; init; }

    /// <summary>A local one; in a global table also a global one, and another that is added on the way.</summary>
    public bool HasIndexes { get; init; }

    /// <summary>Of the queries of the local index.</summary>
    public double ConsistentQueryShare { get; init; } = 0.7;

    /// <summary>False is a planted mistake: any replica answers the reads that are checked as consistent.</summary>
    public bool ReadsConsistently { get; init; } = true;
}
