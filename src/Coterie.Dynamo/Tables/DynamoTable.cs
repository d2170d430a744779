using System.Collections.Immutable;
using Coterie.Dynamo.Requests;
using Coterie.Model;
using Coterie.Model.Access;
using Coterie.Model.Items;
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
    private const string ArnPrefix = "arn:aws:dynamodb:local:000000000000:table/";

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

    internal string Arn => ArnPrefix + Name;

    /// <summary>Those of its own key and of its indexes' keys, each once.</summary>
    internal IEnumerable<KeyAttribute> KeyAttributes => Key.All.Concat(Definition.Indexes.SelectMany(static index => index.Key.All)).Distinct();

    /// <summary>The key of a whole item.</summary>
    /// <exception cref="DynamoException">It lacks a part of the key, or has one of the wrong type or size.</exception>
    public ItemKey KeyOf(Item item)
    {
        CheckKey(Key, item, index: null, before: null);
        var key = item.Count == Key.All.Length ? item : new Item(Key.All.ToDictionary(static part => part.Name, part => item[part.Name]!));
        var entry = Key.Range is { } range ? RowKey.EntryOf(Schema, item[range.Name]!.ToColumn()) : RowKey.EntryOf(Schema);
        return new ItemKey(key, new RowKey(Schema, item[Key.Hash.Name]!.ToColumn(), entry));
    }

    /// <summary>When the item expires, in Unix seconds; <see cref="long.MaxValue"/>: never. Null: items of this table do not.</summary>
    public long? ExpiryOf(Item? item) => Definition.ExpiryAttribute is not { } attribute ? null
        : (item?[attribute] is { Kind: ItemKind.N } time ? time.Number.ToWhole() : null) ?? long.MaxValue;

    /// <summary>A key that a request gives: it has nothing else.</summary>
    internal ItemKey ExactKey(Item key) => key.Count == Key.All.Length ? KeyOf(key) : throw KeyMismatch();

    internal ItemKey KeyOf(RowKey row) => new(AttributesOf(Key, row.Columns()), row);

    /// <summary>An attribute that an index has in its key must fit that key, or be absent. What the item had before is left alone: it may be older than the index.</summary>
    internal void CheckIndexKeys(Item item, Item? before)
    {
        foreach (var index in Indexes)
        {
            CheckKey(index.Definition.Key, item, index.Definition.Name, before);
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

    /// <summary>Why the value cannot be this part of the key; null: it can.</summary>
    internal static string? KeyProblem(ItemKeySchema key, KeyAttribute part, ItemValue value) =>
        value.Kind != part.Kind ? $"Type mismatch for key {Quoted.Of(part.Name)} expected: {part.Kind} actual: {value.Kind}"
        : value.Size == 0 ? $"The AttributeValue for a key attribute cannot contain an empty value. Key: {Quoted.Of(part.Name)}"
        : (part == key.Hash ? DynamoLimits.HashKeyBytesMax : DynamoLimits.RangeKeyBytesMax) is var most && value.Size > most ? $"Size of key {Quoted.Of(part.Name)} has exceeded the maximum size limit of {most} bytes"
        : null;

    private static void CheckKey(ItemKeySchema key, Item item, string? index, Item? before)
    {
        foreach (var part in key.All)
        {
            var problem = item[part.Name] is not { } value ? index is null ? $"Missing the key {Quoted.Of(part.Name)} in the item" : null
                : value.Equals(before?[part.Name]) ? null
                : KeyProblem(key, part, value);
            if (problem is not null)
            {
                throw ItemParser.Invalid(index is null ? problem : $"{problem}; IndexName: {index}");
            }
        }
    }

    private static DynamoException KeyMismatch() => DynamoException.Validation("The provided key element does not match the schema");
}
