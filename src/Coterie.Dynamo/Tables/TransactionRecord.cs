using System.Collections.Immutable;
using Coterie.Model.Ids;
using Coterie.Model.Items;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Tables;

/// <summary>Part of the format of records: numbers are never reused.</summary>
public enum TransactionState : byte
{
    Pending = 0,

    /// <summary>Its items may still be held.</summary>
    Committed = 1,

    /// <summary>All its items are written. The record stays for its token.</summary>
    Finished = 2,

    /// <summary>Its items may still be held.</summary>
    Aborted = 3,
}

/// <summary>
/// Says what has become of a transaction. It is an item itself, written before anything is held; a transaction without a record has been aborted, or is over. See docs/decisions/0026-dynamodb.md.
/// </summary>
/// <param name="Name">The client's token, if it gave one.</param>
/// <param name="Request">The hash of what the client asked for; empty: it gave no token.</param>
/// <param name="Due">Unix seconds from which anybody may finish or abort it, or remove a finished one.</param>
/// <param name="Items">What it holds, by the storage ids of the tables.</param>
public sealed record TransactionRecord(string Name, Guid Attempt, TransactionState State, ReadOnlyMemory<byte> Request, long Due, ImmutableArray<(StorageId Table, Item Key)> Items)
{
    private const string NameAttribute = "name";
    private const string DueAttribute = "due";
    private const string PartitionAttribute = "partition";

    /// <summary>In CQL.</summary>
    public static string TableName { get; } = ItemSchema.CqlName(ItemSchema.Transactions);

    public bool HasCommitted => State is TransactionState.Committed or TransactionState.Finished;

    /// <summary>Records that are due are found as expired items are.</summary>
    public static TableSchema TableOf(string keyspace, Guid id, DateTimeOffset now) => ItemSchema.TableOf(
        keyspace, id, new ItemKeySchema(new KeyAttribute(NameAttribute, ItemKind.S), null), new ItemTable(ItemSchema.Transactions, now) { IsAgreed = true, ExpiryAttribute = DueAttribute });

    public static ItemKey KeyOf(DynamoTable records, string name) => records.KeyOf(new Item(new() { [NameAttribute] = ItemValue.Of(name) }));

    /// <summary>Of one without a token. It is longer than any token.</summary>
    public static string NameOf(Guid attempt) => $"attempt {attempt}";

    /// <summary>How <see cref="Items"/> names a partition of a CQL table.</summary>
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
