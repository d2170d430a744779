namespace Coterie.Simulator.Workloads;

/// <summary>Options for the logged batch workload.</summary>
public sealed record BatchWorkloadOptions
{
    public int Clients { get; init; } = 6;

    /// <summary>The number of partitions that batches choose from.</summary>
    public int Partitions { get; init; } = 24;

    /// <summary>The minimum number of partitions in a batch. A single-partition batch is a plain write.</summary>
    public int PartitionsPerBatchMin { get; init; } = 2;

    public int PartitionsPerBatchMax { get; init; } = 5;

    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(200);

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(6);

    public ushort Level { get; init; } = RegisterWorkloadOptions.Quorum;
}
