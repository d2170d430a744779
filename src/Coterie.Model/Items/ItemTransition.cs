using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Schema;

namespace Coterie.Model.Items;

/// <summary>Applies metadata changes to DynamoDB tables. After every change it also derives, from the base tables, a table of entries for each index and an
/// index on expiry times. So the code for create, drop, undrop and restore need not handle those. Pure and total.</summary>
internal static class ItemTransition
{
    /// <summary>Returns the keyspace unchanged if the table was changed or dropped in the meantime.</summary>
    public static KeyspaceSchema Apply(KeyspaceSchema keyspace, ChangeItemTable change) =>
        keyspace.Tables.GetValueOrDefault(change.Name) is { Options.Items: ItemTable now } table && table.Id == change.Id && now.Version == change.Next.Version
            ? With(keyspace, table, change.Next with { Version = now.Version + 1 })
            : keyspace;

    /// <summary>Returns an error if the change would drop a table with deletion protection; otherwise null.</summary>
    public static string? Problem(ClusterMetadata metadata, MetadataChange change) => change switch
    {
        DropTable drop => Protection(metadata.Table(drop.Keyspace, drop.Name)),
        DropKeyspace drop => metadata.Keyspaces.GetValueOrDefault(drop.Name)?.Tables.Values.Select(Protection).FirstOrDefault(static problem => problem is not null),
        _ => null,
    };

    /// <summary>Returns a table name that both DynamoDB keyspaces use, or null. Clients see no keyspaces, so one table would hide the other.</summary>
    public static string? SharedName(ClusterMetadata metadata) => metadata.Keyspaces.GetValueOrDefault(ItemSchema.Keyspace)?.VisibleTables
        .FirstOrDefault(table => table.Options.Items is ItemTable && metadata.Table(ItemSchema.LeaderlessKeyspace, table.Name)?.Options.Items is ItemTable)?.Name;

    /// <param name="metadata">The metadata after the change.</param>
    public static ClusterMetadata SyncIndexes(ClusterMetadata metadata, MetadataChange change)
    {
        // A table created together with its indexes needs no backfill.
        var born = (change is MadeBy made ? made.Change : change) is CreateTable create ? create.Table.Id : (Guid?)null;
        foreach (var keyspace in metadata.Keyspaces.Values)
        {
            var next = metadata.NextStorageId;
            var followed = SyncIndexes(keyspace, born, () => new StorageId(next++));
            metadata = ReferenceEquals(followed, keyspace) ? metadata : metadata with { Keyspaces = metadata.Keyspaces.SetItem(keyspace.Name, followed), NextStorageId = next };
        }

        return metadata;
    }

    private static KeyspaceSchema SyncIndexes(KeyspaceSchema keyspace, Guid? born, Func<StorageId> nextId)
    {
        if (!keyspace.Tables.IsEmpty && !keyspace.VisibleTables.Any())
        {
            return keyspace with { Tables = keyspace.Tables.Clear() };
        }

        var spare = keyspace.Tables.Values.Where(static table => table.Options.Items is ItemEntries).ToList();
        var kept = spare.Select(static table => (ItemEntries)table.Options.Items!).ToHashSet();
        var needed = new HashSet<ItemEntries>();
        foreach (var table in keyspace.Tables.Values)
        {
            if (table.Options.Items is ItemTable items)
            {
                var lacking = items.Indexes.Where(index => !kept.Contains(new ItemEntries(table.Id, index.Name, index.Generation))).ToList();
                needed.UnionWith(items.Indexes.Select(index => new ItemEntries(table.Id, index.Name, index.Generation)));
                keyspace = Complete(keyspace, table, items, lacking, isEmpty: table.Id == born, nextId);
            }
        }

        spare.RemoveAll(table => needed.Contains((ItemEntries)table.Options.Items!));
        return spare.Count == 0 ? keyspace : keyspace with { Tables = keyspace.Tables.RemoveRange(spare.Select(static table => table.Name)) };
    }

    /// <param name="missing">The indexes that have no entry table yet.</param>
    private static KeyspaceSchema Complete(KeyspaceSchema keyspace, TableSchema table, ItemTable items, List<ItemIndex> missing, bool isEmpty, Func<StorageId> nextId)
    {
        var expires = items.ExpiryAttribute is not null;
        var beginsToExpire = expires && table.Indexes.IsEmpty;
        if (missing.Count == 0 && expires != table.Indexes.IsEmpty)
        {
            return keyspace;
        }

        if (!isEmpty)
        {
            items = items with { Version = items.Version + 1, Generation = items.Generation + (missing.Count > 0 || beginsToExpire ? 1 : 0) };
        }

        foreach (var index in missing)
        {
            var (begun, storageId) = (index with { Generation = items.Generation }, nextId());
            var entries = ItemSchema.EntriesOf(table, begun, UnusedName(keyspace, $"{ItemSchema.Stem(table.Name)}_index_{storageId.Value}"), storageId);
            keyspace = keyspace with { Tables = keyspace.Tables.Add(entries.Name, entries) };
            items = items with { Indexes = items.Indexes.Replace(index, begun) };
        }

        var indexes = !expires ? table.Indexes.Clear() : beginsToExpire ? ExpiryIndex(keyspace, table, nextId()) : table.Indexes;
        return With(keyspace, table.WithIndexes(indexes), items);
    }

    private static ImmutableSortedDictionary<string, IndexSchema> ExpiryIndex(KeyspaceSchema keyspace, TableSchema table, StorageId storageId)
    {
        var column = table.Regulars.First(static column => column.Id == ItemSchema.ExpiryColumn);
        var name = IndexChanges.NameOf(keyspace, table, column);
        return table.Indexes.Add(name, new IndexSchema(name, column.Name, IndexTarget.Values, storageId, "sai", TableOptions.Default.Extra));
    }

    private static string UnusedName(KeyspaceSchema keyspace, string name) => keyspace.Tables.ContainsKey(name) ? UnusedName(keyspace, name + "_") : name;

    private static string? Protection(TableSchema? table) =>
        table?.Options.Items is ItemTable { IsProtected: true }
            ? $"Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first. Table: {ItemSchema.NameOf(table)}"
            : null;

    private static KeyspaceSchema With(KeyspaceSchema keyspace, TableSchema table, ItemTable items) =>
        keyspace with { Tables = keyspace.Tables.SetItem(table.Name, table.WithOptions(table.Options with { Items = items })) };
}
