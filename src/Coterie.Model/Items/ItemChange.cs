using System.Buffers;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Model.Items;

/// <summary>The numbers are stored.</summary>
public enum ItemChangeKind : byte
{
    Insert = 1,
    Modify = 2,
    Remove = 3,

    /// <summary>A removal because the item's time to live has passed.</summary>
    Expire = 4,
}

/// <summary>A record of an <see cref="ItemStream"/>. Format: docs/formats.md.</summary>
/// <param name="Old">Null if there was no item, or the stream does not keep this image. The same holds for <paramref name="New"/>.</param>
public sealed record ItemChange(ItemChangeKind Kind, Item Key, Item? Old, Item? New) : IWritable
{
    /// <summary>The size of the key and the images, as DynamoDB counts it.</summary>
    public int Size => Key.Size + (Old?.Size ?? 0) + (New?.Size ?? 0);

    /// <summary>Returns the record of one write; null if it leaves the item as it was.</summary>
    public static ItemChange? Of(Item key, Item? before, StoredItem after, StreamImages images) => Equals(before, after.Item) ? null : new(
        before is null ? ItemChangeKind.Insert : after.Item is not null ? ItemChangeKind.Modify : after.HasExpired ? ItemChangeKind.Expire : ItemChangeKind.Remove,
        key,
        images.HasFlag(StreamImages.Old) ? before : null,
        images.HasFlag(StreamImages.New) ? after.Item : null);

    /// <param name="record">The returned items reference this memory.</param>
    /// <exception cref="MalformedDataException">The bytes are not a record.</exception>
    public static ItemChange Read(ReadOnlyMemory<byte> record)
    {
        var reader = new ByteReader(record.Span);
        var (kind, key) = ((ItemChangeKind)reader.ReadByte(), ItemCodec.ReadItem(ref reader, record, Item.Empty));
        var old = reader.ReadBoolean("old image") ? ItemCodec.ReadItem(ref reader, record, key) : null;
        var change = new ItemChange(kind, key, old, reader.ReadBoolean("new image") ? ItemCodec.ReadItem(ref reader, record, key) : null);
        reader.ExpectEnd("the record");
        return Enum.IsDefined(kind) ? change : throw new MalformedDataException($"a change of kind {(byte)kind}");
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte((byte)Kind);
        ItemCodec.WriteItem(destination, Key, Item.Empty);
        foreach (var image in (ReadOnlySpan<Item?>)[Old, New])
        {
            destination.WriteBoolean(image is not null);
            if (image is not null)
            {
                ItemCodec.WriteItem(destination, image, Key);
            }
        }
    }
}
