using System.IO.Hashing;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

public sealed record GroupOptions
{
    private const long DefaultLogBytes = 64 * 1024 * 1024;

    /// <summary>The length of a tick, the unit of the timeouts in <see cref="Raft"/>.</summary>
    public TimeSpan Tick { get; init; } = TimeSpan.FromMilliseconds(50);

    public RaftOptions Raft { get; init; } = new();

    /// <summary>How often to check for tombstones to sweep.</summary>
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The pause between two background comparisons of a group's members.</summary>
    public TimeSpan CompareInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>The log size above which the log is compacted. Compaction drops the applied entries in the log's older half.</summary>
    public long LogBytesMax { get; init; } = DefaultLogBytes;

    /// <summary>The most bytes by which a node's logs together exceed their size, for members that fetch their rows.</summary>
    public long HeldLogBytesMax { get; init; } = 1024 * 1024 * 1024;

    /// <summary>Identifies a row by its key, so that only compare-and-sets of different rows share a turn. Tests replace it.</summary>
    public Func<ReadOnlySpan<byte>, ulong> RowHash { get; init; } = static key => XxHash3.HashToUInt64(key);
}
