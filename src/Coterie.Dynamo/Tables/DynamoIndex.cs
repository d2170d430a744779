using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Coterie.Model.Items;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Dynamo.Tables;

/// <summary>A secondary index: a table of entries, each pointing to an item. See docs/decisions/0026-dynamodb.md.</summary>
public sealed class DynamoIndex(DynamoTable table, ItemIndex definition, TableSchema entries)
{
    public ItemIndex Definition => definition;

    public TableSchema Entries => entries;

    /// <summary>True once backfilling is complete, so that every item has its entries.</summary>
    public bool IsFilled => definition.Generation <= table.Definition.Filled;

    internal long Id { get; } = BinaryPrimitives.ReadInt64BigEndian(entries.Id.ToByteArray(bigEndian: true));

    /// <summary>Decodes an index entry from its row. Returns null if the entry has been deleted.</summary>
    public IndexEntry? Read(RowKey entry, ReadOnlyMemory<byte> row) => new RowReader(row.Span) is { HasMarker: true } reader ? Read(entry, reader.Marker.Timestamp) : null;

    internal IndexEntry Read(RowKey entry, WriteTimestamp written)
    {
        var columns = entry.Columns();
        var key = table.KeyOf(DynamoTable.AttributesOf(table.Key, columns.AsSpan(1 + definition.Key.Ranges.Length)));
        return new IndexEntry(this, entry, key, new EntryMark(Id, BinaryPrimitives.ReadInt64BigEndian(columns[^1].Span)), written);
    }

    /// <summary>Returns the key of the item's index entry, or null if the item is not in the index.</summary>
    public RowKey? EntryOf(Item? item, long basis)
    {
        if (!Has(item))
        {
            return null;
        }

        var last = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(last, basis);
        ReadOnlyMemory<byte>[] columns = [.. definition.Key.All.Concat(table.Key.All).Select(part => item[part.Name]!.ToColumn()), last];
        var hashes = definition.Key.Hashes.Length;
        return new RowKey(entries, RowKey.PartitionOf(columns.AsSpan(0, hashes)), RowKey.EntryOf(entries, columns.AsSpan(hashes)));
    }

    /// <summary>Whether the item has the index's key.</summary>
    internal bool Has([NotNullWhen(true)] Item? item) => item is not null && KeyValues.Fit(definition.Key, item);

    /// <summary>
    /// Returns the index entries that a row needs. A local index supports consistent reads, so it also needs an entry for the item in a
    /// transaction's write intent.
    /// </summary>
    internal RowKey[] EntriesOf(StoredItem stored, long basis) =>
        [.. new[] { EntryOf(stored.Item, basis), definition.IsGlobal ? null : EntryOf(stored.Intent?.Item, basis) }.OfType<RowKey>().Distinct()];

    /// <summary>Returns the index entries that are currently valid for a row.</summary>
    internal RowKey[] EntriesOf(StoredItem stored) => MarkOf(stored) is { } mark ? EntriesOf(stored, mark.Basis) : [];

    /// <summary>Returns the item version from which the item shows for certain whether an index entry with this basis (<see cref="EntryMark.Basis"/>) is valid.
    /// That is the basis itself, or one more in an eventual table, where two puts may share a timestamp and the winning put may arrive second.</summary>
    internal long DecidedFrom(long basis) => table.Mode == TableMode.Eventual ? basis + 1 : basis;

    internal EntryMark? MarkOf(StoredItem stored) => stored.Entries.FirstOrDefault(mark => mark.Index == Id) is var mark && mark.Index == Id ? mark : null;

    /// <summary>Whether the attribute is part of the index's key or the table's key.</summary>
    internal bool IsKey(string attribute) => definition.Key.Has(attribute) || table.Key.Has(attribute);

    internal bool Projects(string attribute) => definition.Projected is not { } named || IsKey(attribute) || named.Contains(attribute);

    internal Item Project(Item item) => definition.Projected is null ? item : item.Where(Projects);
}

/// <summary>A row of an index.</summary>
/// <param name="Key">The key of the item that the entry points to.</param>
/// <param name="Mark">The index id and basis, which the item also stores if the entry is valid.</param>
public sealed record IndexEntry(DynamoIndex Index, RowKey Row, ItemKey Key, EntryMark Mark, WriteTimestamp Written)
{
    public bool IsValidFor(StoredItem stored) => Index.EntriesOf(stored).Contains(Row);

    /// <summary>True if this entry can never be valid again: the write that it was created for was overwritten or can no longer be applied.</summary>
    public bool IsDead(ItemRow row) => row.Version >= Index.DecidedFrom(Mark.Basis) && !IsValidFor(row.Stored);
}
