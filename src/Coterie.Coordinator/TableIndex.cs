using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Coordinator;

/// <summary>Maps storage ids to their keyspace and table; built lazily, once per epoch. An unknown id means that the table was dropped or truncated, because
/// this node already has the metadata under which the mutation was created.</summary>
/// <param name="alsoDropped">Whether to include dropped or truncated tables that can still be restored, so that earlier writes can be replayed to them.</param>
internal sealed class TableIndex(IMetadataView metadata, bool alsoDropped = false)
{
    private volatile Snapshot? _snapshot;

    public KeyspaceSchema? KeyspaceOf(StorageId table) => Find(table)?.Keyspace;

    public (KeyspaceSchema Keyspace, TableSchema Table)? Find(StorageId table)
    {
        var current = metadata.Current;
        var snapshot = _snapshot;
        if (snapshot is null || !ReferenceEquals(snapshot.Metadata, current))
        {
            _snapshot = snapshot = Snapshot.Of(current, alsoDropped);
        }

        return snapshot.Tables.TryGetValue(table, out var found) ? found : null;
    }

    private sealed record Snapshot(ClusterMetadata Metadata, Dictionary<StorageId, (KeyspaceSchema Keyspace, TableSchema Table)> Tables)
    {
        public static Snapshot Of(ClusterMetadata metadata, bool alsoDropped)
        {
            var tables = new Dictionary<StorageId, (KeyspaceSchema, TableSchema)>();
            foreach (var keyspace in (alsoDropped ? metadata.Stored : metadata.Keyspaces).Values)
            {
                foreach (var table in keyspace.TablesInUse)
                {
                    tables[table.StorageId] = (keyspace, table);
                }
            }

            return new Snapshot(metadata, tables);
        }
    }
}
