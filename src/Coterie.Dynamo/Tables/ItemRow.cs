using System.Buffers.Binary;
using Coterie.Model.Items;
using Coterie.Model.Reads;
using Coterie.Model.Rows;

namespace Coterie.Dynamo.Tables;

/// <summary>The row of an item, as it was read.</summary>
/// <param name="Version">The timestamp of the row's last write or deletion; 0 if none is known.</param>
/// <param name="Expires">The value of the row's expiry column, or null if it has none.</param>
public sealed record ItemRow(ItemKey Key, StoredItem Stored, long Version, long? Expires)
{
    /// <summary>Returns an empty placeholder row, for a blind write.</summary>
    public static ItemRow Unread(ItemKey key) => new(key, StoredItem.Nothing, 0, null);

    /// <summary>Builds the command that reads the given distinct keys of one partition.</summary>
    public static ReadCommand ReadOf(IReadOnlyList<ItemKey> keys, long nowSeconds)
    {
        var slices = keys.Select(static key => key.Row.Slice).ToArray();
        Array.Sort(slices, static (left, right) => left.Start.Span.SequenceCompareTo(right.Start.Span));
        var first = keys[0].Row;

        // The limit is one more than the possible number of rows, so that it never cuts the read short.
        return new ReadCommand { Table = first.Table.StorageId, NowSeconds = nowSeconds, PartitionKey = first.Partition, Token = first.Token, Slices = slices, Limit = keys.Count + 1 };
    }

    /// <param name="found">The result of the command from <see cref="ReadOf"/>.</param>
    public static ItemRow In(IReadOnlyList<PartitionRows> found, ItemKey key) =>
        Of(key, found is [var partition] ? partition.Rows.FirstOrDefault(row => row.EntryKey.Span.SequenceEqual(key.Row.Entry.Span)).Row : default);

    public static ItemRow Of(DynamoTable table, RowKey key, ReadOnlyMemory<byte> row) => Of(table.KeyOf(key), row);

    /// <summary>True if the row has all that the table's current definition requires: its index entries and its expiry time.</summary>
    public bool IsUpToDate(DynamoTable table) => Stored.Item is null
        || ((table.ExpiryOf(Stored.Item) ?? Expires) == Expires && table.Indexes.All(index => index.MarkOf(Stored) is not null || index.EntryOf(Stored.Item, 0) is null));

    private static ItemRow Of(ItemKey key, ReadOnlyMemory<byte> row)
    {
        var (stored, expires) = (StoredItem.Nothing, (long?)null);
        if (row.IsEmpty)
        {
            return Unread(key);
        }

        var reader = new RowReader(row.Span);
        while (reader.MoveNext())
        {
            var value = reader.Cell.Value;
            if (reader.Column == ItemSchema.ItemColumn)
            {
                stored = ItemCodec.Read(row.Span.Overlaps(value, out var start) ? row.Slice(start, value.Length) : throw new MalformedDataException("an item without bytes"), key.Attributes);
            }
            else if (BinaryPrimitives.TryReadInt64BigEndian(value, out var seconds))
            {
                expires = seconds;
            }
        }

        return new ItemRow(key, stored, Math.Max(NewestTimestamp.Of(row.Span).Microseconds, 0), expires);
    }
}
