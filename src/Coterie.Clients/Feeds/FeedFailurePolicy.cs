namespace Coterie.Clients.Feeds;

/// <summary>What a processor does when its handler throws, or when a record does not fit the row type.</summary>
/// <remarks>After <see cref="NotAppliedException"/> or <see cref="UnknownOutcomeException"/>, the record always comes again.</remarks>
public enum FeedFailurePolicy
{
    /// <summary>Ends the run with that exception. The checkpoint stays before the record.</summary>
    Stop,

    /// <summary>Repeats the record with back-off until it succeeds. Its shard waits, and the other shards continue.</summary>
    Retry,

    /// <summary>Repeats the record a few times, and then stores it as a <see cref="DeadLetter{T}"/>. Its shard continues.</summary>
    DeadLetter,
}
