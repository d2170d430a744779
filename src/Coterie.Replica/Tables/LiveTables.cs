using System.Collections.Frozen;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Replica.Tables;
using Coterie.Storage.Merkle;

namespace Coterie.Replica;

/// <summary>
/// Maps storage ids to the current tables. Any other id was dropped or truncated, so writes to it are discarded and reads get no data.
/// While such a table can be restored, its rows are still kept, repaired and moved. Built lazily, once per epoch.
/// </summary>
public sealed class LiveTables(IMetadataView metadata)
{
    private volatile Snapshot _snapshot = Snapshot.Of(metadata.Current);

    /// <summary>Requests routed by an earlier epoch are refused (<see cref="Model.Metadata.Ring.RingState.LeastPlaced"/>).</summary>
    public Epoch LeastPlaced => metadata.Current.Ring.LeastPlaced;

    /// <summary>The epoch of the last reset of floors. Exchanges that began before it are refused.</summary>
    public Epoch LastReset => metadata.Current.FloorReset.Epoch;

    public FormatLevel FormatLevel => metadata.Current.FormatLevel;

    /// <summary>Whether clients may read and write the table.</summary>
    public bool Contains(StorageId table) => Current().Tables.TryGetValue(table.Value, out var known) && known.IsInUse;

    /// <summary>Whether the table's rows are kept: it is in use or can be restored. Work between replicas checks this.</summary>
    public bool Keeps(StorageId table) => Current().Tables.ContainsKey(table.Value);

    /// <summary>Returns the table's schema; null if no table with this id is kept.</summary>
    public TableSchema? Find(StorageId table) => Current().Tables.GetValueOrDefault(table.Value)?.Schema;

    /// <summary>Whether the table is replicated by a Raft log, in which case it has no Merkle hashes.</summary>
    public bool IsLeaderBased(StorageId table) => Current().Tables.TryGetValue(table.Value, out var known) && known.IsLeaderBased;

    /// <summary>Members of a Raft group do not compare hashes of leaves, and 0.13.0 would take a summed one for that of the rows.</summary>
    public LeafUpkeep UpkeepOf(uint table) => IsLeaderBased(new StorageId(table)) ? LeafUpkeep.None
        : FormatLevel >= LeafRecord.SummedSince ? LeafUpkeep.Summing
        : LeafUpkeep.Reading;

    /// <summary>The non-frozen list columns of a leader-based table; empty for any other table.</summary>
    public IReadOnlySet<ColumnId> ListsOf(StorageId table) => Current().Tables.TryGetValue(table.Value, out var known) && known.IsLeaderBased ? known.Schema.Lists : FrozenSet<ColumnId>.Empty;

    /// <summary>
    /// Whether the id is from a table creation or truncation that this node's metadata has not reached yet. Ids rise and are never reused,
    /// so an unknown id below the next one was dropped.
    /// </summary>
    public bool IsNotYetKnown(StorageId table) => table.Value >= metadata.Current.NextStorageId;

    internal TableStatus StatusOf(StorageId table) =>
        !Current().Tables.TryGetValue(table.Value, out var known) ? TableStatus.Gone
        : known.IsInUse ? TableStatus.InUse
        : TableStatus.Dropped;

    /// <summary>The table's stored indexes; null if it has none.</summary>
    internal TableIndexes? IndexesOf(StorageId table) => Current().Indexes.GetValueOrDefault(table.Value);

    internal IReadOnlyDictionary<uint, TableIndexes> Indexes => Current().Indexes;

    /// <summary>The leaderless tables that have dropped columns.</summary>
    internal IReadOnlyList<TableSchema> WithDroppedColumns() =>
        [.. Current().Tables.Values.Where(static table => !table.IsLeaderBased && !table.Schema.Dropped.IsEmpty)
        .Select(static table => table.Schema)];

    private Snapshot Current()
    {
        var current = metadata.Current;
        var snapshot = _snapshot;
        if (!ReferenceEquals(snapshot.Metadata, current))
        {
            _snapshot = snapshot = Snapshot.Of(current);
        }

        return snapshot;
    }

    private sealed record KeptTable(TableSchema Schema, bool IsLeaderBased, bool IsInUse);

    private sealed record Snapshot(ClusterMetadata Metadata, Dictionary<uint, KeptTable> Tables, Dictionary<uint, TableIndexes> Indexes)
    {
        public static Snapshot Of(ClusterMetadata metadata)
        {
            var tables = new Dictionary<uint, KeptTable>();
            foreach (var keyspace in metadata.Stored.Values)
            {
                foreach (var table in keyspace.Tables.Values)
                {
                    var isInUse = metadata.Table(keyspace.Name, table.OwnerName) is not null;
                    tables.Add(table.StorageId.Value, new KeptTable(table, keyspace.IsLeaderBased, isInUse));
                }
            }

            var indexes = tables.Values.Select(static table => TableIndexes.Of(table.Schema)).OfType<TableIndexes>().ToDictionary(static table => table.Table.StorageId.Value);
            return new Snapshot(metadata, tables, indexes);
        }
    }
}
