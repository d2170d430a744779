namespace Coterie.Replica;

/// <summary>Counts the requests that a replica has served and refused since it started. Thread-safe; read by the metrics.</summary>
public sealed class ReplicaCounters
{
    public Counter MutationsApplied { get; } = new();

    /// <summary>Mutations that were not acknowledged because the disk was full or the store had failed.</summary>
    public Counter MutationsFailed { get; } = new();

    public Counter Reads { get; } = new();

    /// <summary>Batches with Raft or Paxos records. Such writes are not among <see cref="MutationsApplied"/>.</summary>
    public Counter ConsensusBatches { get; } = new();

    public long Served => Reads.Value + MutationsApplied.Value;

    /// <summary>Hints and parts of logged batches that were received and accepted.</summary>
    public Counter Replays { get; } = new();

    /// <summary>Reads that were not answered from the cache at once but went to the I/O pool.</summary>
    public Counter ReadsScheduled { get; } = new();

    /// <summary>Requests dropped because their deadline had passed.</summary>
    public Counter Expired { get; } = new();

    /// <summary>Requests refused because the writer's or the I/O pool's queue was full.</summary>
    public Counter Overloaded { get; } = new();

    /// <summary>Requests for a table that has been dropped or truncated.</summary>
    public Counter Stale { get; } = new();

    /// <summary>Requests that could not be decoded.</summary>
    public Counter Malformed { get; } = new();

    /// <summary>Reads that met damaged data on this node's disk.</summary>
    public Counter Corrupt { get; } = new();

    /// <summary>Reads refused because a partition had more range tombstones than fit in a page.</summary>
    public Counter TombstonesRefused { get; } = new();

    /// <summary>Mutations refused as older than the floor or the grace period, since later tombstones may have been swept.</summary>
    public Counter MutationsTooOld { get; } = new();

    /// <summary>Read repairs refused because this node has lost writes, or has swept beyond the horizon of their read.</summary>
    public Counter RepairsRefused { get; } = new();

    /// <summary>Reads refused because this node has lost writes in the range and has not recovered them yet.</summary>
    public Counter ReadsIncomplete { get; } = new();
}
