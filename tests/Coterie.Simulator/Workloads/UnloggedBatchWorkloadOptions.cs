namespace Coterie.Simulator.Workloads;

/// <summary>Options for the unlogged batch workload.</summary>
public sealed record UnloggedBatchWorkloadOptions
{
    public string Keyspace { get; init; } = "sim";

    public int Clients { get; init; } = 5;

    public int Partitions { get; init; } = 8;

    public int PartitionsPerBatchMax { get; init; } = 4;

    /// <summary>The number of rows that a batch writes in each of its partitions.</summary>
    public int Rows { get; init; } = 2;

    public double WriteShare { get; init; } = 0.5;

    /// <summary>The number of most recent batches from which a client picks one to read.</summary>
    public int LookBack { get; init; } = 20;

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(50);
}
