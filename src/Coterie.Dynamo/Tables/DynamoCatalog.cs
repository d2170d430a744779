using Coterie.Model.Items;
using Coterie.Model.Metadata;

namespace Coterie.Dynamo.Tables;

/// <summary>The DynamoDB tables at one metadata epoch.</summary>
public sealed class DynamoCatalog
{
    private readonly Dictionary<string, DynamoTable> _byName = [];
    private readonly Dictionary<StorageId, DynamoTable> _byId = [];

    public DynamoCatalog(ClusterMetadata metadata)
    {
        Metadata = metadata;
        foreach (var keyspace in metadata.Keyspaces.Values)
        {
            var byRole = keyspace.Tables.Values.Where(static table => table.Options.Items is ItemEntries).ToLookup(static table => (ItemEntries)table.Options.Items!);
            foreach (var schema in keyspace.Tables.Values.Where(static table => table.Options.Items is ItemTable))
            {
                var table = new DynamoTable(keyspace, schema, role => byRole[role].First());
                _byId[schema.StorageId] = table;
                if (!schema.IsCompanion() && ItemSchema.Keyspaces.Contains(keyspace.Name))
                {
                    _byName.TryAdd(table.Name, table);
                }
            }
        }
    }

    public ClusterMetadata Metadata { get; }

    /// <summary>All tables, including the internal ones that store transaction records.</summary>
    public IReadOnlyCollection<DynamoTable> Tables => _byId.Values;

    internal IEnumerable<string> Names => _byName.Keys.Order(StringComparer.Ordinal);

    public DynamoTable? Find(string name) => _byName.GetValueOrDefault(name);

    public DynamoTable? Find(StorageId id) => _byId.GetValueOrDefault(id);

    /// <summary>Returns the table of a keyspace's transaction records, or null if no transaction has run there yet.</summary>
    public DynamoTable? TransactionsOf(string keyspace) => Metadata.Table(keyspace, TransactionRecord.TableName) is { } table ? Find(table.StorageId) : null;
}
