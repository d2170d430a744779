using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Threading;

namespace Coterie.Replica.Damage;

/// <summary>
/// Holds a move back while it would leave out unreadable rows of a table's only copy, since the new copies would answer that those rows do
/// not exist. The loss is recorded, and the move goes on once an operator has accepted it. Thread-safe.
/// </summary>
/// <remarks>An acceptance counts only if this process has seen the record that it replaces. So it is of no earlier loss.</remarks>
public sealed class UnreadableLosses(NodeId self, IMetadataView metadata, UnreadableRanges unreadable)
{
    private readonly TrackedLock _lock = new();

    /// <summary>The tables that a move has asked for, and whether the record of each has been seen.</summary>
    private readonly SortedDictionary<uint, bool> _tables = [];

    /// <summary>Raised when a loss is to be recorded.</summary>
    public event Action? Found;

    /// <summary>Whether some of the table's rows in the group's ranges cannot be read.</summary>
    public bool Affect(StorageId table, ReplicaGroup group) =>
        !unreadable.IsEmpty && group.Ranges.Any(span => unreadable.Overlap(KeyRange.OfTokens(table, span.Start, span.End)));

    /// <summary>Whether a move must not take the table's readable rows for all of them yet. Call it only for the only copy.</summary>
    public bool HoldBack(StorageId table, ReplicaGroup group)
    {
        if (!Affect(table, group))
        {
            return false;
        }

        bool isNew, wasRecorded;
        using (_lock.Enter())
        {
            isNew = _tables.TryAdd(table.Value, false);
            wasRecorded = _tables[table.Value];
        }

        if (isNew)
        {
            Found?.Invoke();
        }

        // Nobody is asked about a dropped table. It keeps its record, in case it is brought back.
        var current = metadata.Current;
        return !wasRecorded || (IsRecorded(current, table.Value) && current.TablesInUse.Any(one => one.StorageId == table));
    }

    /// <summary>Notes which losses this metadata has recorded, and returns the others.</summary>
    internal List<RangeLoss> Unrecorded(ClusterMetadata current)
    {
        using (_lock.Enter())
        {
            var missing = new List<RangeLoss>();
            foreach (var table in _tables.Keys.Where(table => !_tables[table]).ToList())
            {
                _tables[table] = IsRecorded(current, table) || !current.StoredTables.Any(one => one.StorageId.Value == table);
                missing.AddRange(_tables[table] ? [] : [new RangeLoss(LossKind.Quorum, [self], [table])]);
            }

            return missing;
        }
    }

    private bool IsRecorded(ClusterMetadata current, uint table) =>
        current.Losses.Any(loss => loss is { Kind: LossKind.Quorum, Nodes.Count: 1 } && loss.Covers(new StorageId(table), [self]));
}
