using System.Collections.Immutable;
using Coterie.Dynamo.Backups;
using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Tables;

/// <summary>How a table's writes are replicated and ordered.</summary>
public enum TableMode : byte
{
    /// <summary>A leader orders the writes.</summary>
    Global,

    /// <summary>Leaderless and always writable. The last put wins; operations that need the old item are unsupported.</summary>
    Eventual,

    /// <summary>Leaderless: every write goes through Paxos among a majority of the replicas.</summary>
    Agreed,

    /// <summary>Like <see cref="Agreed"/> within each data centre. Between data centres, the last write of a whole item wins.</summary>
    Regional,
}

/// <summary>A table as DynamoDB clients see it, at one metadata epoch.</summary>
public sealed class DynamoTable
{
    /// <param name="entriesOf">Finds the table that stores an index's entries.</param>
    internal DynamoTable(KeyspaceSchema keyspace, TableSchema schema, Func<ItemEntries, TableSchema> entriesOf)
    {
        (Keyspace, Schema, Definition) = (keyspace, schema, (ItemTable)schema.Options.Items!);
        (Name, Key) = (ItemSchema.NameOf(schema), ItemSchema.KeyOf(schema));
        Mode = keyspace.IsLeaderBased ? TableMode.Global
            : Definition.IsRegional ? TableMode.Regional
            : Definition.IsAgreed ? TableMode.Agreed
            : TableMode.Eventual;
        Restore = TableRestore.Of(schema, Definition);
        IsBeingRestored = Restore is not null || RestoreMark.IsFilling(schema);
        Indexes = [.. Definition.Indexes.Select(index => new DynamoIndex(this, index, entriesOf(new ItemEntries(schema.Id, index.Name, index.Generation))))];
    }

    public KeyspaceSchema Keyspace { get; }

    public TableSchema Schema { get; }

    public ItemTable Definition { get; }

    public string Name { get; }

    public ItemKeySchema Key { get; }

    public ImmutableArray<DynamoIndex> Indexes { get; }

    /// <summary>Null unless RestoreTableFromBackup is still filling the table or its indexes.</summary>
    public TableRestore? Restore { get; }

    /// <summary>Whether RestoreTableFromBackup or <c>coterie restore</c> has created the table and not finished it.</summary>
    public bool IsBeingRestored { get; }

    public TableMode Mode { get; private set; }

    /// <summary>Whether writes go through Paxos.</summary>
    public bool UsesPaxos => Mode is TableMode.Agreed or TableMode.Regional;

    /// <summary>The resource on which permissions for this table are granted.</summary>
    public Resource Resource => Resource.OfTable(Schema.Keyspace, Schema.Name);

    /// <summary>This agreed table, used as a regional one. That is for the records of transactions on regional tables.</summary>
    public DynamoTable AsRegional()
    {
        var view = (DynamoTable)MemberwiseClone();
        view.Mode = TableMode.Regional;
        return view;
    }

    public string ArnIn(string region) => ArnOf(Name, region);

    internal static string ArnOf(string name, string region) => $"arn:aws:dynamodb:{region}:000000000000:table/{name}";

    /// <summary>The distinct key attributes of the table and its indexes.</summary>
    internal IEnumerable<KeyAttribute> KeyAttributes => Key.All.Concat(Definition.Indexes.SelectMany(static index => index.Key.All)).Distinct();

    /// <summary>Extracts the key from a whole item.</summary>
    /// <exception cref="DynamoException">A key attribute is missing, or has the wrong type or size.</exception>
    public ItemKey KeyOf(Item item)
    {
        foreach (var part in Key.All)
        {
            KeyValues.Check(Key, part, item[part.Name] ?? throw ItemParser.Invalid($"Missing the key {Quoted.Of(part.Name)} in the item"));
        }

        var key = item.Count == Key.All.Length ? item : new Item(Key.All.ToDictionary(static part => part.Name, part => item[part.Name]!));
        var entry = Key.Range is { } range ? RowKey.EntryOf(Schema, item[range.Name]!.ToColumn()) : RowKey.EntryOf(Schema);
        return new ItemKey(key, new RowKey(Schema, item[Key.Hash.Name]!.ToColumn(), entry));
    }

    /// <summary>Returns the item's expiry time in Unix seconds (<see cref="long.MaxValue"/> for never), or null if TTL is off.</summary>
    public long? ExpiryOf(Item? item) => Definition.ExpiryAttribute is not { } attribute ? null
        : (item?[attribute] is { Kind: ItemKind.N } time ? time.Number.ToWhole() : null) ?? long.MaxValue;

    /// <summary>Validates a key from a request, which must contain exactly the key attributes.</summary>
    internal ItemKey ExactKey(Item key) => key.Count == Key.All.Length && HasKeyTypes(key) ? KeyOf(key) : throw KeyValues.Mismatch();

    /// <summary>Whether the item has each key attribute, with its type.</summary>
    internal bool HasKeyTypes(Item item) => item[Key.Hash.Name]?.Kind == Key.Hash.Kind && (Key.Range is not { } range || item[range.Name]?.Kind == range.Kind);

    internal ItemKey KeyOf(RowKey row) => new(AttributesOf(Key, row.Columns()), row);

    /// <summary>Checks that index key attributes are valid or absent. Unchanged values are skipped: they may predate the index.</summary>
    internal void CheckIndexKeys(Item item, Item? before, bool onlyLocal = false)
    {
        foreach (var (name, isGlobal, key, _) in Definition.Indexes)
        {
            foreach (var part in onlyLocal && isGlobal ? [] : key.All)
            {
                if (item[part.Name] is { } value && !value.Equals(before?[part.Name]))
                {
                    KeyValues.Check(key, part, value, name);
                    KeyValues.CheckTotal(key, part, item);
                }
            }
        }
    }

    /// <summary>Rejects paths that lead into a key attribute, because keys are scalars.</summary>
    /// <param name="paths">The paths to check, or null if there are none.</param>
    internal void CheckPaths(IEnumerable<AttributePath>? paths)
    {
        if (paths?.FirstOrDefault(path => path.Steps.Length > 1 && KeyAttributes.Any(part => part.Name == path.Attribute)) is { Attribute: var name })
        {
            throw DynamoException.Validation($"Key attributes must be scalars; list random access '[]' and map lookup '.' are not allowed: {(Key.Has(name) ? "Key" : "IndexKey")}: {Quoted.Of(name)}");
        }
    }

    internal static Item AttributesOf(ItemKeySchema key, ReadOnlySpan<ReadOnlyMemory<byte>> columns)
    {
        var attributes = new Dictionary<string, ItemValue>(key.All.Length);
        for (var i = 0; i < key.All.Length; i++)
        {
            attributes[key.All[i].Name] = ItemValue.FromColumn(key.All[i].Kind, columns[i]);
        }

        return new Item(attributes);
    }
}
