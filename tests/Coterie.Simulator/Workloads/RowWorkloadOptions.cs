namespace Coterie.Simulator.Workloads;

/// <summary>Options for the row workload.</summary>
public sealed record RowWorkloadOptions
{
    public int Clients { get; init; } = 5;

    public int Partitions { get; init; } = 3;

    /// <summary>The number of clustering keys per partition, which start at 0.</summary>
    public int Rows { get; init; } = 24;

    public double ScanShare { get; init; } = 0.35;

    public double DeleteShare { get; init; } = 0.25;

    /// <summary>The fraction of scans that cover the whole table instead of one partition.</summary>
    public double TableScanShare { get; init; } = 0.2;

    /// <summary>
    /// Whether rows have a group, by which half of the scans search. Its index is dropped and created again during the run, so searches
    /// also filter without it.
    /// </summary>
    public bool HasIndex { get; init; }

    public int PageSizeMax { get; init; } = 7;

    public string ReadRepair { get; init; } = "BLOCKING";

    /// <summary>The table's <c>gc_grace_seconds</c>.</summary>
    public int GraceSeconds { get; init; } = 864_000;

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(12);

    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(40);
}
