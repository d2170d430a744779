namespace Coterie.Simulator.Workloads;

/// <summary>Options for the collection workload.</summary>
public sealed record CollectionWorkloadOptions
{
    public int Clients { get; init; } = 5;

    public int Keys { get; init; } = 3;

    /// <summary>The number of distinct map keys, which start at 0.</summary>
    public int Elements { get; init; } = 6;

    /// <summary>The table's <c>gc_grace_seconds</c>.</summary>
    public int GraceSeconds { get; init; } = 864_000;

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(50);
}
