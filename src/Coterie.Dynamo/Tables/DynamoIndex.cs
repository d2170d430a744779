using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Coterie.Model.Items;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Dynamo.Tables;

/// <summary>A secondary index: a table of entries, each of which names an item. See docs/decisions/0026-dynamodb.md.</summary>
public sealed class DynamoIndex(DynamoTable table, ItemIndex definition, TableSchema entries)
{
    public ItemIndex Definition => definition;

    public TableSchema Entries => entries;

    /// <summary>All items have their entries.</summary>
    public bool IsFilled => definition.Generation <= table.Definition.Filled;

    internal long Id { get; } = BinaryPrimitives.ReadInt64BigEndian(entries.Id.ToByteArray(bigEndian: true));

    /// <summary>Null: the entry has been removed.</summary>
    public IndexEntry? Read(RowKey entry, ReadOnlyMemory<byte> row) => new RowReader(row.Span) is { HasMarker: true } reader ? Read(entry, reader.Marker.Timestamp) : null;

    internal IndexEntry Read(RowKey entry, WriteTimestamp written)
    {
        var columns = entry.Columns();
        var key = table.KeyOf(DynamoTable.AttributesOf(table.Key, columns.AsSpan(definition.Key.All.Length)));
        return new IndexEntry(this, entry, key, new EntryMark(Id, BinaryPrimitives.ReadInt64BigEndian(columns[^1].Span)), written);
    }

    /// <summary>Null: the item is not in the index.</summary>
    public RowKey? EntryOf(Item? item, long basis)
    {
        if (!Has(item))
        {
            return null;
        }

        var last = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(last, basis);
        ReadOnlyMemory<byte>[] columns = [.. definition.Key.All.Concat(table.Key.All).Select(part => item[part.Name]!.ToColumn()), last];
        return new RowKey(entries, columns[0], RowKey.EntryOf(entries, columns.AsSpan(1)));
    }

    /// <summary>Whether the item has the index's key.</summary>
    internal bool Has([NotNullWhen(true)] Item? item) => item is not null && definition.Key.All.All(part => item[part.Name] is { } value && KeyValues.Fits(definition.Key, part, value));

    /// <summary>The entries that a row needs. A local index is read consistently, so it also has one for the item that a transaction is about to write.</summary>
    internal RowKey[] EntriesOf(StoredItem stored, long basis) =>
        [.. new[] { EntryOf(stored.Item, basis), definition.IsGlobal ? null : EntryOf(stored.Hold?.Item, basis) }.OfType<RowKey>().Distinct()];

    /// <summary>The entries that are in force for a row.</summary>
    internal RowKey[] EntriesOf(StoredItem stored) => MarkOf(stored) is { } mark ? EntriesOf(stored, mark.Basis) : [];

    /// <summary>The least version of an item that settles whether an entry is its own. Two puts of an eventual table may have one timestamp, and the winner may come second.</summary>
    internal long DecidedFrom(long basis) => table.Mode == TableMode.Eventual ? basis + 1 : basis;

    internal EntryMark? MarkOf(StoredItem stored) => stored.Entries.FirstOrDefault(mark => mark.Index == Id) is var mark && mark.Index == Id ? mark : null;

    /// <summary>Whether it is in the index's key or in the table's.</summary>
    internal bool IsKey(string attribute) => definition.Key.Has(attribute) || table.Key.Has(attribute);

    internal bool Projects(string attribute) => definition.Projected is not { } named || IsKey(attribute) || named.Contains(attribute);

    internal Item Project(Item item) => definition.Projected is null ? item : item.Where(Projects);
}

/// <summary>A row of an index.</summary>
/// <param name="Key">Of the item that it names.</param>
/// <param name="Mark">The item has it if the entry is in force.</param>
public sealed record IndexEntry(DynamoIndex Index, RowKey Row, ItemKey Key, EntryMark Mark, WriteTimestamp Written)
{
    public bool IsInForce(StoredItem stored) => Index.EntriesOf(stored).Contains(Row);

    /// <summary>The write that it was made for can no longer bring it into force, or has been overwritten. This never changes back.</summary>
    public bool IsDead(ItemRow row) => row.Version >= Index.DecidedFrom(Mark.Basis) && !IsInForce(row.Stored);
}
