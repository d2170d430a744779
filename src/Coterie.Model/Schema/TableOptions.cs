using System.Collections.Immutable;
using Coterie.Model.Feeds;
using Coterie.Model.Formats;
using Coterie.Model.Items;

namespace Coterie.Model.Schema;

/// <summary>
/// The read repair mode. BLOCKING repairs before replying. ASYNC queries all N replicas, replies after R and repairs afterwards. NONE does
/// not repair.
/// </summary>
public enum ReadRepair : byte
{
    Blocking = 0,
    Async = 1,
    None = 2,
}

/// <summary>Whether the client or the server timestamps a write that has no USING TIMESTAMP.</summary>
public enum TimestampSource : byte
{
    Client = 0,
    Server = 1,
}

/// <summary>How a table resolves concurrent writes to a row: by their timestamps, or as described at <see cref="AddWins"/>.</summary>
public enum ConflictRule : byte
{
    LastWriteWins = 0,
    AddWins = 1,
}

/// <summary>When expired cells are swept. See docs/decisions/0038-expired-data.md.</summary>
public enum ExpirySweep : byte
{
    /// <summary>After the grace period, and the table has never had another rule. In ALTER TABLE, the option is not given.</summary>
    Unset = 0,

    /// <summary>As soon as no older write can still arrive.</summary>
    Early = 1,

    /// <summary>After the grace period. The table may still have a horizon from the time when it was <see cref="Early"/>.</summary>
    AfterGrace = 2,
}

/// <summary>When a read queries an extra replica: never, always, after a fixed time, or after a table latency percentile.</summary>
public readonly record struct SpeculativeRetry(SpeculativeRetryKind Kind, double Value)
{
    public static SpeculativeRetry Default => new(SpeculativeRetryKind.Percentile, 99);
}

public enum SpeculativeRetryKind : byte
{
    Never = 0,
    Always = 1,
    FixedMilliseconds = 2,
    Percentile = 3,
}

/// <summary>Table options. <see cref="Extra"/> keeps, verbatim, those that are accepted but ignored (compaction, caching, ...).</summary>
public sealed record TableOptions
{
    /// <summary>The key in <see cref="Extra"/> that keeps the option's original text, if <see cref="SpeculativeRetry"/> cannot represent it.</summary>
    public const string SpeculativeRetryName = "speculative_retry";

    public static TableOptions Default { get; } = new();

    /// <summary>The format level that introduced <see cref="SweepExpired"/>.</summary>
    public static FormatLevel SweepExpiredSince { get; } = new(10);

    /// <summary>The format level that introduced <see cref="MaxTimeToLiveSeconds"/>.</summary>
    public static FormatLevel MaxTimeToLiveSince { get; } = new(11);

    public string Comment { get; init; } = "";

    public TimeSpan GcGrace { get; init; } = TimeSpan.FromDays(10);

    /// <summary>The TTL of writes that specify none. Zero means that they do not expire.</summary>
    public int DefaultTimeToLiveSeconds { get; init; }

    /// <summary>
    /// The option <c>max_ttl</c>: no cell lives longer. Zero means no limit. Set when the table is created, and never changed. See
    /// docs/decisions/0050-max-ttl.md.
    /// </summary>
    public int MaxTimeToLiveSeconds { get; init; }

    public ExpirySweep SweepExpired { get; init; }

    public ReadRepair ReadRepair { get; init; } = ReadRepair.Blocking;

    public TimestampSource Timestamps { get; init; } = TimestampSource.Client;

    /// <summary>Set when the table is created, and never changed.</summary>
    public ConflictRule Conflicts { get; init; } = ConflictRule.LastWriteWins;

    public SpeculativeRetry SpeculativeRetry { get; init; } = SpeculativeRetry.Default;

    /// <summary>The table's role in the DynamoDB API; null for a plain CQL table.</summary>
    public ItemRole? Items { get; init; }

    /// <summary>Null if the table has never had a change feed. In ALTER TABLE, null if the option is not given.</summary>
    public FeedOptions? Feed { get; init; }

    /// <summary>Set by a restore until it has finished the table. In ALTER TABLE, a new position; a new comment removes it.</summary>
    public Metadata.RestoreMark? Restore { get; init; }

    public ImmutableSortedDictionary<string, string> Extra { get; init; } = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Whether a cell may have this TTL. Zero means that it does not expire.</summary>
    public bool AllowsTimeToLive(int seconds) => MaxTimeToLiveSeconds == 0 || (seconds > 0 && seconds <= MaxTimeToLiveSeconds);
}
