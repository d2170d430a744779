using System.Buffers.Binary;
using Coterie.Model;
using Coterie.Model.Items;
using Coterie.Model.Reads;
using Coterie.Model.Rows;

namespace Coterie.Dynamo.Tables;

/// <summary>The row of an item, as it was read.</summary>
/// <param name="Version">The timestamp of the last write to it, a deletion too; 0: none is known.</param>
/// <param name="Expires">What its column of expiry says; null: nothing.</param>
public sealed record ItemRow(ItemKey Key, StoredItem Stored, long Version, long? Expires)
{
    /// <summary>For a write that does not look at what is there.</summary>
    public static ItemRow Unread(ItemKey key) => new(key, StoredItem.Nothing, 0, null);

    /// <summary>Reads rows of one partition, each named once.</summary>
    public static ReadCommand ReadOf(IReadOnlyList<ItemKey> keys, long nowSeconds)
    {
        var slices = keys.Select(static key => key.Row.Slice).ToArray();
        Array.Sort(slices, static (left, right) => left.Start.Span.SequenceCompareTo(right.Start.Span));
        var first = keys[0].Row;

        // One more than can come, so that the limit ends nothing.
        return new ReadCommand { Table = first.Table.StorageId, NowSeconds = nowSeconds, PartitionKey = first.Partition, Token = first.Token, Slices = slices, Limit = keys.Count + 1 };
    }

    /// <param name="found">The answer to <see cref="ReadOf"/>.</param>
    public static ItemRow In(IReadOnlyList<PartitionRows> found, ItemKey key) =>
        Of(key, found is [var partition] ? partition.Rows.FirstOrDefault(row => row.EntryKey.Span.SequenceEqual(key.Row.Entry.Span)).Row : default);

    public static ItemRow Of(DynamoTable table, RowKey key, ReadOnlyMemory<byte> row) => Of(table.KeyOf(key), row);

    /// <summary>It lacks nothing that its table asks for now: an entry in each index that it belongs in, and its time of expiry.</summary>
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
