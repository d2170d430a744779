using Coterie.Dynamo.Tables;

namespace Coterie.Simulator.Workloads;

/// <summary>Options for <see cref="ItemWorkload"/>.</summary>
public sealed record ItemWorkloadOptions
{
    public TableMode Mode { get; init; }

    /// <summary>The data centre of all clients; null for any. A regional table is linearizable only within one.</summary>
    public string? Datacenter { get; init; }

    public int Clients { get; init; } = 5;

    /// <summary>The maximum pause between two requests of a client.</summary>
    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How long clients use one set of items before moving on, so that later writes do not hide a fault's damage.</summary>
    public TimeSpan Round { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The fraction of requests that are transactions.</summary>
    public double TransactionShare { get; init; }

    /// <summary>Whether the table has a local index. A leader-based table also starts with a global index, and gets a second one during the run.</summary>
    public bool HasIndexes { get; init; }

    /// <summary>The fraction of local index queries that are consistent.</summary>
    public double ConsistentQueryShare { get; init; } = 0.7;

    /// <summary>Whether the table starts with a stream of both images, which the clients follow.</summary>
    public bool HasStream { get; init; }

    /// <summary>The fraction of the requests for streams that turn the stream off and a new one on.</summary>
    public double SwitchShare { get; init; }

    /// <summary>False is a planted mistake: any replica answers the reads that are checked as consistent.</summary>
    public bool ReadsConsistently { get; init; } = true;
}
