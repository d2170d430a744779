namespace Coterie.Clients.Events;

/// <summary>The state of a subscription in all its instances, by its stored checkpoints.</summary>
public sealed record SubscriptionStatus
{
    /// <summary>Whether a rebuild is running or due, as it is before the first start.</summary>
    public bool IsRebuilding { get; init; }

    /// <summary>The estimated share of the streams that the rebuild has handled, from 0 to 1. It is 1 if none is due.</summary>
    public double RebuildProgress { get; init; }

    /// <summary>
    /// The age of the oldest record of the feed that is not handled, or the time for which a rebuild has been due. Null if that is unknown:
    /// the subscription has never run, the feed is off, or the next records have expired or are behind a break.
    /// Parked streams do not count.
    /// </summary>
    public TimeSpan? Lag { get; init; }

    /// <summary>The number of parked streams.</summary>
    public int ParkedStreams { get; init; }
}
