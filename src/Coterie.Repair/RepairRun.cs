using Coterie.Model.Schema;
using Coterie.Model.Threading;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair;

/// <summary>The scope and progress of a manually requested repair.</summary>
/// <param name="keyspace">The keyspace to repair; null for all.</param>
/// <param name="table">The table to repair; null for all tables of the keyspace.</param>
/// <param name="dryRun">Whether to compare without repairing.</param>
public sealed class RepairRun(string? keyspace, string? table, bool dryRun)
{
    private readonly TrackedLock _lock = new();
    private readonly List<RepairPart> _parts = [];

    public string? Keyspace { get; } = keyspace;

    public string? Table { get; } = table;

    public bool DryRun { get; } = dryRun;

    /// <summary>Whether this node compares its leaderless rows with all their other replicas, and no Raft groups.</summary>
    internal bool IsHandover { get; init; }

    /// <summary>The number of comparisons, one per table, replica group and peer; -1 until it is known.</summary>
    public int PartsTotal { get; internal set; } = -1;

    /// <summary>True once the run has ended and no more parts will be added.</summary>
    public bool IsDone { get; internal set; }

    public IReadOnlyList<RepairPart> Parts()
    {
        using (_lock.Enter())
        {
            return [.. _parts];
        }
    }

    internal bool Covers(TableSchema schema) =>
        (Keyspace is null || schema.Keyspace == Keyspace) && (Table is null || schema.OwnerName == Table);

    internal void Add(RepairPart part)
    {
        using (_lock.Enter())
        {
            _parts.Add(part);
        }
    }
}

/// <summary>One started comparison of a repair run.</summary>
/// <param name="Figures">Statistics, updated while the comparison runs.</param>
public sealed record RepairPart(string Keyspace, string Table, NodeId Peer, ExchangeFigures Figures)
{
    /// <summary>Why the comparison failed; null while it runs or after it succeeds.</summary>
    public string? Failure { get; internal set; }

    public bool IsDone { get; internal set; }

    /// <summary>Identifies the compared rows, of which there may be parts with several peers.</summary>
    internal (StorageId Table, UInt128 Group) TableRanges { get; init; }

    /// <summary>The outcome; meaningless if <see cref="Failure"/> is set.</summary>
    internal ExchangeEnd End { get; set; }

    /// <inheritdoc cref="ExchangeFailedException.IsPeerAhead"/>
    internal bool IsPeerAhead { get; set; }

    /// <summary>The comparison's duration; zero while it runs.</summary>
    public TimeSpan Elapsed { get; internal set; }
}
