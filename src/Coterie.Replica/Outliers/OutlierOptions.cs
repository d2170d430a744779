namespace Coterie.Replica.Outliers;

/// <summary>The thresholds at which a partition or a read is reported as an outlier. 0 disables a check.</summary>
public sealed record OutlierOptions
{
    /// <summary>The requests per second at which a partition is hot, if they are also a large share of the node's.</summary>
    public int HotPerSecond { get; init; } = 1_000;

    /// <summary>The size on disk at which a partition is huge.</summary>
    public long HugeBytes { get; init; } = 100L << 20;

    /// <summary>The number of skipped deleted rows at which a read is reported.</summary>
    public int DeletedRows { get; init; } = 1_000;

    /// <summary>How often the store is asked for the sizes of its partitions.</summary>
    public TimeSpan SizesInterval { get; init; } = TimeSpan.FromHours(1);
}
