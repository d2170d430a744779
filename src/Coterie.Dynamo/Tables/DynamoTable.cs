using System.Collections.Immutable;
using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Requests;
using Coterie.Model;
using Coterie.Model.Items;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Tables;

/// <summary>How the replicas of a table agree.</summary>
public enum TableMode : byte
{
    /// <summary>A leader orders the writes.</summary>
    Global,

    /// <summary>Without a leader, and always writable. The last put wins, and nothing that needs the old item is possible.</summary>
    Eventual,

    /// <summary>Without a leader: a majority of the replicas agrees on every write.</summary>
    Agreed,
}

/// <summary>A table as DynamoDB's clients see it, at one epoch of the metadata.</summary>
public sealed class DynamoTable
{

    /// <param name="entriesOf">Finds the table that has an index's entries.</param>
    internal DynamoTable(KeyspaceSchema keyspace, TableSchema schema, Func<ItemEntries, TableSchema> entriesOf)
    {
        (Keyspace, Schema, Definition) = (keyspace, schema, (ItemTable)schema.Options.Items!);
        (Name, Key) = (ItemSchema.NameOf(schema), ItemSchema.KeyOf(schema));
        Indexes = [.. Definition.Indexes.Select(index => new DynamoIndex(this, index, entriesOf(new ItemEntries(schema.Id, index.Name, index.Generation))))];
    }

    public KeyspaceSchema Keyspace { get; }

    public TableSchema Schema { get; }

    public ItemTable Definition { get; }

    public string Name { get; }

    public ItemKeySchema Key { get; }

    public ImmutableArray<DynamoIndex> Indexes { get; }

    public TableMode Mode => Keyspace.IsLeaderBased ? TableMode.Global : Definition.IsAgreed ? TableMode.Agreed : TableMode.Eventual;

    /// <summary>What permissions on it are granted on.</summary>
    public Resource Resource => Resource.OfTable(Schema.Keyspace, Schema.Name);

    internal string ArnIn(string region) => $"arn:aws:dynamodb:{region}:000000000000:table/{Name}";

    /// <summary>Those of its own key and of its indexes' keys, each once.</summary>
    internal IEnumerable<KeyAttribute> KeyAttributes => Key.All.Concat(Definition.Indexes.SelectMany(static index => index.Key.All)).Distinct();

    /// <summary>The key of a whole item.</summary>
    /// <exception cref="DynamoException">It lacks a part of the key, or has one of the wrong type or size.</exception>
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

    /// <summary>When the item expires, in Unix seconds; <see cref="long.MaxValue"/>: never. Null: items of this table do not.</summary>
    public long? ExpiryOf(Item? item) => Definition.ExpiryAttribute is not { } attribute ? null
        : (item?[attribute] is { Kind: ItemKind.N } time ? time.Number.ToWhole() : null) ?? long.MaxValue;

    /// <summary>A key that a request gives: it has nothing else.</summary>
    internal ItemKey ExactKey(Item key) => key.Count == Key.All.Length && key[Key.Hash.Name]?.Kind == Key.Hash.Kind && (Key.Range is not { } range || key[range.Name]?.Kind == range.Kind)
        ? KeyOf(key)
        : throw DynamoException.Validation("The provided key element does not match the schema");

    internal ItemKey KeyOf(RowKey row) => new(AttributesOf(Key, row.Columns()), row);

    /// <summary>An attribute that an index has in its key must fit that key, or be absent. What the item had before is left alone: it may be older than the index.</summary>
    internal void CheckIndexKeys(Item item, Item? before)
    {
        foreach (var (name, _, key, _) in Definition.Indexes)
        {
            foreach (var part in key.All)
            {
                if (item[part.Name] is { } value && !value.Equals(before?[part.Name]))
                {
                    KeyValues.Check(key, part, value, name);
                }
            }
        }
    }

    /// <summary>A key has no parts, so no path may lead into one.</summary>
    /// <param name="paths">Null: there are none.</param>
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
