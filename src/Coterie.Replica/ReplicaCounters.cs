using Coterie.Model;

namespace Coterie.Replica;

/// <summary>What a replica has done and refused since it started. Written from any thread, read by the metrics.</summary>
public sealed class ReplicaCounters
{
    public Counter MutationsApplied { get; } = new();

    /// <summary>Not acknowledged: the disk is full, or the store has failed.</summary>
    public Counter MutationsFailed { get; } = new();

    public Counter Reads { get; } = new();

    /// <summary>Reads and mutations together.</summary>
    public long Served => Reads.Value + MutationsApplied.Value;

    /// <summary>Reads that were not answered from the cache at once but went to the I/O pool.</summary>
    public Counter ReadsScheduled { get; } = new();

    /// <summary>Requests dropped because nobody waited for the answer any more.</summary>
    public Counter Expired { get; } = new();

    /// <summary>Requests refused because the writer's or the I/O pool's queue was full.</summary>
    public Counter Overloaded { get; } = new();

    /// <summary>Requests for a table that has been dropped or truncated.</summary>
    public Counter Stale { get; } = new();

    /// <summary>Requests that could not be decoded.</summary>
    public Counter Malformed { get; } = new();

    /// <summary>Reads that met damaged data on this node's disk.</summary>
    public Counter Corrupt { get; } = new();

    /// <summary>Reads refused because the range tombstones of one partition are more than a page may hold.</summary>
    public Counter TombstonesRefused { get; } = new();

    /// <summary>Mutations refused because what they were formed before may have been swept: below a floor, or older than a table's grace allows.</summary>
    public Counter MutationsTooOld { get; } = new();

    /// <summary>Read repairs refused because this node has swept with a later horizon than they were read under, or has lost writes.</summary>
    public Counter RepairsRefused { get; } = new();

    /// <summary>Reads refused because this node has lost writes of the range and has not had them back yet.</summary>
    public Counter ReadsIncomplete { get; } = new();
}
