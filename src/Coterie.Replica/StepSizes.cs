namespace Coterie.Replica;

/// <summary>
/// How much a replica reads in one step of longer work. The sizes limit memory and the time for which a step holds a thread. Replicas
/// need not have the same.
/// </summary>
public sealed record StepSizes
{
    public static StepSizes Default { get; } = new();

    /// <summary>The entries that a read scans for one page, live or not. A condition's rows must fit in one.</summary>
    public int ReadEntries { get; init; } = Limits.PageScannedEntriesMax;

    /// <summary>The Merkle tree leaves that a sweep reads in one pass.</summary>
    public int SweptLeaves { get; init; } = 64;

    /// <summary>The entries after which such a pass ends. A leaf with more is swept in steps of <see cref="SweptEntries"/>.</summary>
    public int SweptPassEntries { get; init; } = 16_384;

    public int SweptEntries { get; init; } = 512;

    /// <summary>The rows that are searched at a time for the cells of dropped columns.</summary>
    public int DroppedColumnRows { get; init; } = 1_024;

    /// <summary>The rows that are added at a time to a new index.</summary>
    public int IndexedRows { get; init; } = 1_024;

    /// <summary>The entries of an index that are checked at a time against their rows.</summary>
    public int SweptIndexEntries { get; init; } = 4_096;

    /// <summary>The rows that one reply to a repair summarizes. A range with more is cut in two, so this must be at least 2.</summary>
    public int SummarizedRows { get; init; } = Limits.TreeRowsMax;

    /// <summary>The size at which a page of rows for another replica ends, in repairs, moves and the refills of Raft members.</summary>
    public int CopiedBytes { get; init; } = 512 * 1024;

    /// <summary>The hints that are read at a time for their replay or handover.</summary>
    public int Hints { get; init; } = Limits.HintChunkCountMax;
}
