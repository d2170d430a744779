using Coterie.Model.Time;

namespace Coterie.Model.Deletes;

/// <summary>Limits a sweep to tombstones created, or cells expired, before the horizon, with timestamps up to <c>Newest</c>.</summary>
/// <param name="Newest">
/// If a log orders the writes, the timestamp up to which it is applied: no older write can follow. Otherwise the maximum timestamp, since
/// the horizon gives that guarantee.
/// </param>
public readonly record struct PurgeLimit(CreationTime Horizon, WriteTimestamp Newest)
{
    public static implicit operator PurgeLimit(CreationTime horizon) => FromCreationTime(horizon);

    /// <summary>Creates a limit with no bound on write timestamps.</summary>
    public static PurgeLimit FromCreationTime(CreationTime horizon) => new(horizon, new WriteTimestamp(long.MaxValue));
}
