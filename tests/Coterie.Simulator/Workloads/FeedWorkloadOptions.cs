namespace Coterie.Simulator.Workloads;

public sealed record FeedWorkloadOptions
{
    public string Keyspace { get; init; } = "sim";

    public bool IsLeaderBased { get; init; }

    /// <summary>Whether <see cref="FeedProcessors"/> follow the feed too.</summary>
    public bool HasProcessors { get; init; }

    /// <summary>Whether one client keeps turning the feed off and on (<see cref="FeedSwitch"/>).</summary>
    public bool HasBreaks { get; init; }

    /// <summary>The number of partitions. The even ones are written at QUORUM, and the odd ones at ONE and ANY.</summary>
    public int Partitions { get; init; } = 16;

    /// <summary>The maximum pause between two actions of a client.</summary>
    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Whether the grace period is so short that tombstones are swept. In a leaderless keyspace, a write may then appear twice, a hint may
    /// expire, and no row is deleted: a write from a slow clock would be visible in the table once the deletion is swept.
    /// </summary>
    public bool IsSwept { get; init; }
}
