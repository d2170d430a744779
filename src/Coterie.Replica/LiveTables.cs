using System.Collections.Frozen;
using Coterie.Cluster.Metadata;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Replica.Indexes;

namespace Coterie.Replica;

/// <summary>
/// Which storage ids belong to a table now. What is under any other was dropped or truncated: a write to it dies, a read of it finds nothing
/// to answer. While it can come back its rows are kept all the same, and compared and moved as those of any other. Made once for each epoch, when it is first asked for.
/// </summary>
public sealed class LiveTables(IMetadataView metadata)
{
    private volatile Snapshot _snapshot = Snapshot.Of(metadata.Current);

    /// <summary>What digests of rows stand for between the members now.</summary>
    public DigestForm DigestForm => metadata.Current.DigestForm;

    /// <summary>Requests that were placed by an earlier epoch are refused (<see cref="Model.Metadata.Ring.RingState.LeastPlaced"/>).</summary>
    public Epoch LeastPlaced => metadata.Current.Ring.LeastPlaced;

    /// <summary>Clients may read and write it.</summary>
    public bool Contains(StorageId table) => Current().Tables.TryGetValue(table.Value, out var known) && known.IsInUse;

    /// <summary>Its rows are kept: it is in use, or can come back. What replicas do among themselves goes by this.</summary>
    public bool Keeps(StorageId table) => Current().Tables.ContainsKey(table.Value);

    /// <summary>Null: none of this id is kept now.</summary>
    public TableSchema? Find(StorageId table) => Current().Tables.GetValueOrDefault(table.Value)?.Schema;

    /// <summary>A table whose replicas are kept alike by a log: they are never compared.</summary>
    public bool IsLeaderBased(StorageId table) => Current().Tables.TryGetValue(table.Value, out var known) && known.IsLeaderBased;

    /// <summary>The columns of a leader-based table that are lists of many cells; none of any other.</summary>
    public IReadOnlySet<ColumnId> ListsOf(StorageId table) => Current().Tables.TryGetValue(table.Value, out var known) && known.IsLeaderBased ? known.Schema.Lists : FrozenSet<ColumnId>.Empty;

    /// <summary>
    /// The table, or the truncation that it is from, has not been heard of here yet: somebody else is ahead in the metadata. Ids are given once and rise, so
    /// that one that is not here was dropped if a later one has been given.
    /// </summary>
    public bool IsToCome(StorageId table) => table.Value >= metadata.Current.NextStorageId;

    /// <summary>The indexes that are kept of a table; null: none.</summary>
    internal TableIndexes? IndexesOf(StorageId table) => Current().Indexes.GetValueOrDefault(table.Value);

    /// <summary>By the storage ids of their tables.</summary>
    internal IReadOnlyDictionary<uint, TableIndexes> Indexes => Current().Indexes;

    /// <summary>Leaderless tables of which columns were dropped.</summary>
    internal IReadOnlyList<TableSchema> WithDroppedColumns() => [.. Current().Tables.Values.Where(static table => !table.IsLeaderBased && !table.Schema.Dropped.IsEmpty).Select(static table => table.Schema)];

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

    /// <param name="Tables">By storage id.</param>
    /// <param name="Indexes">By the same, of those that have any.</param>
    private sealed record Snapshot(ClusterMetadata Metadata, Dictionary<uint, KeptTable> Tables, Dictionary<uint, TableIndexes> Indexes)
    {
        public static Snapshot Of(ClusterMetadata metadata)
        {
            var tables = new Dictionary<uint, KeptTable>();
            foreach (var keyspace in metadata.Stored.Values)
            {
                foreach (var table in keyspace.Tables.Values)
                {
                    tables.Add(table.StorageId.Value, new KeptTable(table, keyspace.IsLeaderBased, metadata.Table(keyspace.Name, table.Name) is not null));
                }
            }

            var indexes = tables.Values.Select(static table => TableIndexes.Of(table.Schema)).OfType<TableIndexes>().ToDictionary(static table => table.Table.StorageId.Value);
            return new Snapshot(metadata, tables, indexes);
        }
    }
}
