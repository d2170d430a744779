using Coterie.Model.Time;

namespace Coterie.Model.Deletes;

/// <summary>Limits a sweep to tombstones created, or cells expired, before the horizon, with timestamps up to <c>Newest</c>.</summary>
/// <param name="Newest">The newest write timestamp that may be swept. If a Raft log orders the writes, this is the timestamp up to which the log is applied, so
/// no older write can follow. Otherwise it is the maximum timestamp, because the horizon alone rules out late writes.</param>
public readonly record struct PurgeLimit(CreationTime Horizon, WriteTimestamp Newest)
{
    public static implicit operator PurgeLimit(CreationTime horizon) => FromCreationTime(horizon);

    /// <summary>Creates a limit with no bound on write timestamps.</summary>
    public static PurgeLimit FromCreationTime(CreationTime horizon) => new(horizon, new WriteTimestamp(long.MaxValue));
}
