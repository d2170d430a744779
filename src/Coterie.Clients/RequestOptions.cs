namespace Coterie.Clients;

/// <summary>Options for one request. What is not set comes from <see cref="CoterieClientOptions"/>. An instance can be reused.</summary>
public sealed class RequestOptions
{
    internal static RequestOptions Default { get; } = new();

    internal static RequestOptions LocalOne { get; } = new() { Consistency = Clients.Consistency.LocalOne };

    /// <summary>The consistency level.</summary>
    public Consistency? Consistency { get; init; }

    /// <summary>The level of a conditional write's Paxos round: Serial, which is the default, or LocalSerial.</summary>
    public Consistency? SerialConsistency { get; init; }

    /// <summary>How many replicas must answer, in place of the consistency level. Cassandra does not support this.</summary>
    public int? Replicas { get; init; }

    /// <summary>
    /// Lets a read miss the writes of this much time. One replica then answers it, if that is known to have all earlier ones that the level
    /// would show. Cassandra ignores it.
    /// </summary>
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>The time for the request with all its attempts, or for each page of a query.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The most rows in one page.</summary>
    public int? PageSize { get; init; }

    /// <summary>The write timestamp, in microseconds since 1970. By default it comes from the client's clock, and always increases.</summary>
    public long? Timestamp { get; init; }

    /// <summary>
    /// Whether the request may be sent again after an attempt with an unknown outcome. By default, the client decides from the statement and
    /// its table. True allows a second execution, and allows the first to take effect after later requests.
    /// </summary>
    public bool? SafeToRepeat { get; init; }

    /// <summary>Whether to ask for a <see cref="ReplicaReport"/>. Cassandra returns none.</summary>
    public bool ReportReplicas { get; init; }
}
