using Coterie.Model;

namespace Coterie.Replica.Merkle;

/// <summary>What a node has done for its trees since it started. Written from any thread, read by the metrics.</summary>
public sealed class TreeCounters
{
    /// <summary>Leaves that were read and are clean since.</summary>
    public Counter LeavesHashed { get; } = new();

    /// <summary>Entries read to keep the trees current, and to answer other replicas.</summary>
    public Counter RowsRead { get; } = new();

    /// <summary>Entries taken from other replicas.</summary>
    public Counter RowsRepaired { get; } = new();

    /// <summary>Repairs refused because their source knew an older horizon than this node has swept with.</summary>
    public Counter RepairsRefused { get; } = new();

    /// <summary>Entries that were removed, or made smaller, because every replica has their deletions.</summary>
    public Counter EntriesSwept { get; } = new();

    public Counter Malformed { get; } = new();

    /// <summary>Times that reading for a tree met damaged data on this node's disk.</summary>
    public Counter Corrupt { get; } = new();

    /// <summary>Clean leaves that were read again to see whether they are what their hash says.</summary>
    public Counter CleanLeavesRead { get; } = new();

    /// <summary>Of those, leaves that were not, though nobody had written to them: the disk, or this program, is at fault.</summary>
    public Counter LeavesWrong { get; } = new();
}
