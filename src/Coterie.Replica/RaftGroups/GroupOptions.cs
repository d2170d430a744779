using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

public sealed record GroupOptions
{
    /// <summary>The length of a tick, the unit of the timeouts in <see cref="Raft"/>.</summary>
    public TimeSpan Tick { get; init; } = TimeSpan.FromMilliseconds(50);

    public RaftOptions Raft { get; init; } = new();

    /// <summary>How often to check for tombstones to sweep.</summary>
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The log size above which the log is compacted. Compaction drops the applied entries in the log's older half.</summary>
    public long LogBytesMax { get; init; } = 64 * 1024 * 1024;
}
