using System.Collections.Immutable;
using Coterie.Model.Items;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Tables;

/// <summary>A transaction's state. The numbers are stored in records and must never be reused.</summary>
public enum TransactionState : byte
{
    Pending = 0,

    /// <summary>Committed; its items may still have write intents.</summary>
    Committed = 1,

    /// <summary>All items are written. The record is kept for its idempotency token.</summary>
    Finished = 2,

    /// <summary>Aborted; its items may still have write intents.</summary>
    Aborted = 3,
}

/// <summary>The stored state of a transaction. The record is itself an item, written before any write intent; a transaction without a record has aborted or
/// ended. See docs/decisions/0026-dynamodb.md.</summary>
/// <param name="Name">The record's key: the client's idempotency token, or a generated name if the client gave none.</param>
/// <param name="Request">The hash of the client's request; empty if the client gave no token.</param>
/// <param name="Due">The time (Unix seconds) from which any node may finish or abort the transaction, or delete the record of a finished one.</param>
/// <param name="Items">The keys of the items that get write intents, each with its table's storage id.</param>
public sealed record TransactionRecord(string Name, Guid Attempt, TransactionState State, ReadOnlyMemory<byte> Request, long Due, ImmutableArray<(StorageId Table, Item Key)> Items)
{
    private const string NameAttribute = "name";
    private const string DueAttribute = "due";
    private const string PartitionAttribute = "partition";

    /// <summary>The CQL name of the table of transaction records.</summary>
    public static string TableName { get; } = ItemSchema.CqlName(ItemSchema.Transactions);

    public bool HasCommitted => State is TransactionState.Committed or TransactionState.Finished;

    /// <summary>Builds the schema of the transaction records table. <see cref="Due"/> is its TTL attribute, so expiry scans find due records.</summary>
    public static TableSchema TableOf(string keyspace, Guid id, DateTimeOffset now) => ItemSchema.TableOf(
        keyspace, id, new ItemKeySchema(new KeyAttribute(NameAttribute, ItemKind.S), null), new ItemTable(ItemSchema.Transactions, now) { IsAgreed = true, ExpiryAttribute = DueAttribute });

    public static ItemKey KeyOf(DynamoTable records, string name) => records.KeyOf(new Item(new() { [NameAttribute] = ItemValue.Of(name) }));

    /// <summary>Returns the record name for a transaction without a token. The name is longer than any token.</summary>
    public static string NameOf(Guid attempt) => $"attempt {attempt}";

    /// <summary>Returns the record name for a transaction on a regional table. It is longer than any token.</summary>
    public static string NameOf(string token, string datacenter) => $"transaction of the data centre {datacenter} with token {token}";

    /// <summary>Returns the key that represents a partition of a CQL table in <see cref="Items"/>.</summary>
    public static Item KeyOfPartition(ReadOnlyMemory<byte> key) => new(new() { [PartitionAttribute] = ItemValue.OfBytes(ItemKind.B, key) });

    public static ReadOnlyMemory<byte> PartitionOf(Item key) => key[PartitionAttribute]!.Bytes;

    public static TransactionRecord? Of(Item? item) => item is null ? null : new(
        item[NameAttribute]!.Text,
        new Guid(item["attempt"]!.Bytes.Span, bigEndian: true),
        (TransactionState)item["state"]!.Number.ToWhole()!,
        item["request"]!.Bytes,
        item[DueAttribute]!.Number.ToWhole()!.Value,
        [.. item["items"]!.Elements.Select(static one => (new StorageId((uint)one.Elements[0].Number.ToWhole()!), one.Elements[1].Members))]);

    public Item ToItem() => new(new()
    {
        [NameAttribute] = ItemValue.Of(Name),
        ["attempt"] = ItemValue.OfBytes(ItemKind.B, Attempt.ToByteArray(bigEndian: true)),
        ["state"] = ItemValue.Of((long)State),
        ["request"] = ItemValue.OfBytes(ItemKind.B, Request),
        [DueAttribute] = ItemValue.Of(Due),
        ["items"] = ItemValue.OfList([.. Items.Select(static one => ItemValue.OfList([ItemValue.Of(one.Table.Value), ItemValue.Of(one.Key)]))]),
    });
}
