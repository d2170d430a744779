using Coterie.Model;

namespace Coterie.Coordinator;

/// <summary>What a coordinator has done since it started. Written from any thread, read by the metrics.</summary>
public sealed class CoordinatorCounters
{
    private readonly long[] _writes = new long[(int)RequestResult.Moved + 1];
    private readonly long[] _reads = new long[(int)RequestResult.Moved + 1];

    /// <summary>
    /// Mutations that a replica has missed or may have missed: it was thought dead, or did not acknowledge. A hint brings them to it; where there is none, read
    /// repair or anti-entropy.
    /// </summary>
    public Counter MutationsMissed { get; } = new();

    /// <summary>Reads whose replicas did not agree.</summary>
    public Counter DigestMismatches { get; } = new();

    /// <summary>Entries (rows and deletions) that were sent to a replica that lacked them.</summary>
    public Counter EntriesRepaired { get; } = new();

    public Counter RepairsSent { get; } = new();

    /// <summary>Background read repairs that were left out because too many were under way.</summary>
    public Counter RepairsDropped { get; } = new();

    /// <summary>Repair mutations that were not acknowledged.</summary>
    public Counter RepairsFailed { get; } = new();

    /// <summary>Replicas asked because another was slow.</summary>
    public Counter SpeculativeReads { get; } = new();

    /// <summary>Reads that were asked on because too little of what replicas returned was left after merging.</summary>
    public Counter ShortReads { get; } = new();

    /// <summary>Replies to reads that could not be decoded.</summary>
    public Counter MalformedReplies { get; } = new();

    public long Writes(RequestResult result) => Interlocked.Read(ref _writes[(int)result]);

    public long Reads(RequestResult result) => Interlocked.Read(ref _reads[(int)result]);

    internal void WriteEnded(RequestResult result) => Interlocked.Increment(ref _writes[(int)result]);

    internal void ReadEnded(RequestResult result) => Interlocked.Increment(ref _reads[(int)result]);

    internal void RepairSent(int entries)
    {
        RepairsSent.Increment();
        EntriesRepaired.Add(entries);
    }
}
