namespace Coterie.Coordinator;

/// <summary>Limits and tuning options for request coordination.</summary>
public sealed record CoordinatorOptions
{
    public static CoordinatorOptions Default { get; } = new();

    /// <summary>The maximum number of writes whose client is waiting; more are refused.</summary>
    public int WritesInFlightMax { get; init; } = Limits.CoordinatedWritesMax;

    /// <summary>The maximum number of writes that still expect a replica's reply, even if the client has its answer.</summary>
    public int WritesHeldMax { get; init; } = Limits.CoordinatedWritesHeldMax;

    /// <summary>The maximum number of reads whose client is waiting; more are refused.</summary>
    public int ReadsInFlightMax { get; init; } = Limits.CoordinatedReadsMax;

    /// <summary>The maximum number of read rounds that still expect a replica's reply, even if the client has its answer.</summary>
    public int ReadsHeldMax { get; init; } = Limits.CoordinatedReadsHeldMax;

    /// <summary>The maximum number of concurrent ASYNC read repairs; more are left to a later read.</summary>
    public int BackgroundRepairsMax { get; init; } = Limits.BackgroundRepairsMax;

    /// <summary>How often reads are checked for speculative retry. It is coarse because all reads share one timer, which stops when idle.</summary>
    public TimeSpan SpeculationTick { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>How long a counter increment's id prevents duplicates. After that, the increment is merged into the counter's sum and its id is forgotten, so a
    /// retry would count again. Clients are promised a shorter time (docs/compatibility.md), because node clocks may differ.</summary>
    public TimeSpan CounterIdsKept { get; init; } = TimeSpan.FromMinutes(20);

    /// <summary>Whether contending conditional writes use wait queues. If false, the writes race, as they do below format level 8. The simulator turns the
    /// queues off to stress Paxos.</summary>
    internal bool UsesWaitQueues { get; init; } = true;
}
