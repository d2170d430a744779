using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Items;

/// <summary>Maps DynamoDB tables and indexes to CQL keyspaces, table names and columns.</summary>
public static class ItemSchema
{
    /// <summary>The keyspace of leader-based DynamoDB tables.</summary>
    public const string Keyspace = "dynamodb";

    public const string LeaderlessKeyspace = "dynamodb_leaderless";

    /// <summary>The name of the table for a keyspace's transaction and logged batch records. Clients cannot use it.</summary>
    public const string Transactions = "coterie:transactions";

    /// <summary>The key in <c>system_schema.tables.extensions</c> that marks a DynamoDB table. Its value is <see cref="NameOf"/>.</summary>
    public const string Extension = "dynamodb_table";

    /// <summary>The maximum length of a generated table name before the suffix that makes it unique.</summary>
    private const int StemLengthMax = 180;

    public static ImmutableArray<string> Keyspaces { get; } = [Keyspace, LeaderlessKeyspace];

    public static ColumnId ItemColumn { get; } = new(0);

    /// <summary>A copy of the item's expiry time, so that an index can find expired items.</summary>
    public static ColumnId ExpiryColumn { get; } = new(1);

    /// <summary>Returns the name if it is valid in CQL; otherwise a sanitized name with a hash suffix.</summary>
    public static string CqlName(string name)
    {
        var legal = string.Concat(name.Select(static letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'));
        return legal == name && name.Length <= Limits.TableNameLengthMax ? name : $"{Stem(legal)}_{XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(name)):x8}";
    }

    /// <summary>The table's name for DynamoDB clients. A table restored or undropped under another name uses the new name.</summary>
    public static string NameOf(TableSchema table) => table.Options.Items is ItemTable { Name: var name } && CqlName(name) == table.Name ? name : table.Name;

    public static TableSchema TableOf(string keyspace, Guid id, ItemKeySchema key, ItemTable items)
    {
        ImmutableArray<ColumnSchema> columns =
        [
            .. KeyColumns(key),
            new(Free("item"), ColumnKind.Regular, NativeType.Blob, 0, false, ItemColumn),
            new(Free("expires"), ColumnKind.Regular, NativeType.BigInt, 0, false, ExpiryColumn),
        ];
        return new TableSchema(keyspace, CqlName(items.Name), id, default, columns, OptionsOf(items));

        string Free(string name) => key.Has(name) ? Free(name + "_") : name;
    }

    public static ItemKeySchema KeyOf(TableSchema table) => new(AttributeOf(table.PartitionKey[0]), table.Clustering is [var range] ? AttributeOf(range) : null);

    /// <summary>Builds an index's table, which has only key columns: index key, item key and <see cref="EntryMark.Basis"/>.</summary>
    internal static TableSchema EntriesOf(TableSchema table, ItemIndex index, string name, StorageId storageId)
    {
        var item = KeyOf(table);
        var key = new ItemKeySchema(
            [.. Named(index.Key.Hashes, "index_hash")],
            [.. Named(index.Key.Ranges, "index_range"), .. Named(item.Hashes, "item_hash"), .. Named(item.Ranges, "item_range")]);
        var basis = new ColumnSchema("basis", ColumnKind.Clustering, NativeType.BigInt, key.Ranges.Length, false, default);
        var id = new Guid(XxHash128.Hash([.. table.Id.ToByteArray(bigEndian: true), .. Encoding.UTF8.GetBytes(name)]), bigEndian: true);
        return new TableSchema(table.Keyspace, name, id, storageId, [.. KeyColumns(key), basis], OptionsOf(new ItemEntries(table.Id, index.Name, index.Generation)));

        static IEnumerable<KeyAttribute> Named(ImmutableArray<KeyAttribute> attributes, string column) =>
            attributes.Select((attribute, place) => attribute with { Name = place == 0 ? column : $"{column}_{place + 1}" });
    }

    internal static string Stem(string name) => name[..Math.Min(name.Length, StemLengthMax)];

    private static TableOptions OptionsOf(ItemRole role) => new() { Timestamps = TimestampSource.Server, Items = role };

    private static IEnumerable<ColumnSchema> KeyColumns(ItemKeySchema key) =>
        Columns(key.Hashes, ColumnKind.PartitionKey).Concat(Columns(key.Ranges, ColumnKind.Clustering));

    private static IEnumerable<ColumnSchema> Columns(ImmutableArray<KeyAttribute> attributes, ColumnKind kind) =>
        attributes.Select((attribute, place) => new ColumnSchema(attribute.Name, kind, TypeOf(attribute.Kind), place, false, default));

    private static NativeType TypeOf(ItemKind kind) => kind switch
    {
        ItemKind.S => NativeType.Text,
        ItemKind.N => NativeType.Decimal,
        _ => NativeType.Blob,
    };

    private static KeyAttribute AttributeOf(ColumnSchema column) =>
        new(column.Name, column.Type.Equals(NativeType.Text) ? ItemKind.S : column.Type.Equals(NativeType.Decimal) ? ItemKind.N : ItemKind.B);
}
