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

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Whether to check reads made during the run, or only the final values.</summary>
    public bool JudgesReads { get; init; } = true;
}
