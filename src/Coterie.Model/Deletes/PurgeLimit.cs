using Coterie.Model.Time;

namespace Coterie.Model.Deletes;

/// <summary>Limits a sweep to tombstones created, or cells expired, before the horizon, with timestamps up to <c>Newest</c>.</summary>
/// <param name="Newest">The newest write timestamp that may be swept. If a Raft log orders the writes, this is the timestamp up to which the log is applied, so
/// no older write can follow. Otherwise it is the maximum timestamp, because the horizon alone rules out late writes.</param>
public readonly record struct PurgeLimit(CreationTime Horizon, WriteTimestamp Newest)
{
    /// <summary>Whether tombstones are purged whatever their creation time, which may be postdated.</summary>
    public bool CoversAllTombstones { get; private init; }

    /// <summary>Creates a limit that leaves only the data that is live at the given time.</summary>
    public static PurgeLimit AllDeadAt(CreationTime now) => FromCreationTime(now) with { CoversAllTombstones = true };

    public static implicit operator PurgeLimit(CreationTime horizon) => FromCreationTime(horizon);

    /// <summary>Creates a limit with no bound on write timestamps.</summary>
    public static PurgeLimit FromCreationTime(CreationTime horizon) => new(horizon, new WriteTimestamp(long.MaxValue));
}
