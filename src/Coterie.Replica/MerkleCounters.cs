namespace Coterie.Replica.Merkle;

/// <summary>Counts a node's Merkle tree and repair work since it started. Thread-safe; read by the metrics.</summary>
public sealed class MerkleCounters
{
    /// <summary>Leaves that got their hash by being read.</summary>
    public Counter LeavesHashed { get; } = new();

    /// <summary>Entries read to keep the Merkle trees current, and to reply to other replicas.</summary>
    public Counter RowsRead { get; } = new();

    /// <summary>Entries received from other replicas as repairs.</summary>
    public Counter RowsRepaired { get; } = new();

    /// <summary>Repairs refused because their source's horizon was older than the one this node has swept to.</summary>
    public Counter RepairsRefused { get; } = new();

    /// <summary>Entries that sweeps removed or shrank, because every replica has their tombstones.</summary>
    public Counter EntriesSwept { get; } = new();

    public Counter Malformed { get; } = new();

    /// <summary>Merkle tree reads that met corrupt data on this node's disk.</summary>
    public Counter Corrupt { get; } = new();

    /// <summary>Leaves that were read again to verify their hash.</summary>
    public Counter CleanLeavesRead { get; } = new();

    /// <summary>Clean leaves whose rows did not match their hash, which means a disk fault or a bug.</summary>
    public Counter LeavesWrong { get; } = new();
}
