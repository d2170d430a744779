using Coterie.Model.Rows;

namespace Coterie.Model.Reads;

/// <summary>One partition of a read result: its deletions, static row and rows. The deletions are already applied to the rows.</summary>
public sealed class PartitionRows
{
    public required Token Token { get; init; }

    public required ReadOnlyMemory<byte> PartitionKey { get; init; }

    public Deletion PartitionDeletion { get; init; } = Deletion.None;

    /// <summary>The range tombstones that overlap the read and are not shadowed by the partition deletion, sorted by entry key.</summary>
    public IReadOnlyList<RangeDeletion> Ranges { get; init; } = [];

    /// <summary>The encoded static row; empty if there is none.</summary>
    public ReadOnlyMemory<byte> Static { get; init; }

    /// <summary>The rows in the requested order. Some may be dead, with only tombstones and expired cells.</summary>
    public IReadOnlyList<RowEntry> Rows { get; init; } = [];

    /// <summary>Whether <see cref="ReadCommand.PartitionLimit"/> was reached, so more rows may follow the last one.</summary>
    public bool Limited { get; init; }
}

/// <summary>One range tombstone: its entry key (<see cref="Keys.EntryKey.ReadRangeTombstone"/>) and its deletion.</summary>
public readonly record struct RangeDeletion(ReadOnlyMemory<byte> EntryKey, Deletion Deletion);

/// <summary>One row: its entry key and its encoding.</summary>
public readonly record struct RowEntry(ReadOnlyMemory<byte> EntryKey, ReadOnlyMemory<byte> Row);
