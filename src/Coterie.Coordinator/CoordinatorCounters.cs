namespace Coterie.Coordinator;

/// <summary>A coordinator's statistics since startup. Any thread may update them; the metrics read them.</summary>
public sealed class CoordinatorCounters
{
    private readonly long[] _writes = new long[(int)RequestResult.Moved + 1];
    private readonly long[] _reads = new long[(int)RequestResult.Moved + 1];

    /// <summary>
    /// Mutations that a replica may have missed, because it was marked down or did not acknowledge. A hint delivers them later, or else
    /// read repair or anti-entropy does.
    /// </summary>
    public Counter MutationsMissed { get; } = new();

    /// <summary>Reads whose replicas returned different digests.</summary>
    public Counter DigestMismatches { get; } = new();

    /// <summary>Entries (rows and deletions) that read repair sent to a replica that was missing them.</summary>
    public Counter EntriesRepaired { get; } = new();

    public Counter RepairsSent { get; } = new();

    /// <summary>Background read repairs that were skipped because too many were running.</summary>
    public Counter RepairsDropped { get; } = new();

    /// <summary>Repair mutations that were not acknowledged.</summary>
    public Counter RepairsFailed { get; } = new();

    /// <summary>Extra replica reads sent because another replica was slow.</summary>
    public Counter SpeculativeReads { get; } = new();

    /// <summary>Reads that accepted an age, and that this node's own copy answered.</summary>
    public Counter ReadsWithinBound { get; } = new();

    /// <summary>Follow-up reads needed because too few live rows remained after the replies were merged.</summary>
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
