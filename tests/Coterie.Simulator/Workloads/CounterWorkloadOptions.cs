namespace Coterie.Simulator.Workloads;

/// <summary>Options for the counter workload.</summary>
public sealed record CounterWorkloadOptions
{
    public int Clients { get; init; } = 6;

    public int Partitions { get; init; } = 3;

    /// <summary>The number of rows in each partition.</summary>
    public int Rows { get; init; } = 2;

    /// <summary>How long a client retries an unanswered increment with the same id. Zero means no ids and no retries.</summary>
    public TimeSpan RetryFor { get; init; }

    /// <summary>Whether half of the requests go to counters that are also deleted (<see cref="CounterResets"/>).</summary>
    public bool Deletes { get; init; }

    /// <summary>The consistency level of increments. Below QUORUM, only the final values can be checked.</summary>
    public ushort Level { get; init; } = RegisterWorkloadOptions.Quorum;

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Whether to check reads made during the run, or only the final values.</summary>
    public bool JudgesReads { get; init; } = true;
}
