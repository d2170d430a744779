using System.Buffers;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Model.Items;

/// <summary>Serializes an item into a single cell. Key attributes are stored in the row key instead. Format: docs/formats.md.</summary>
public static class ItemCodec
{
    private const byte Format = 1;
    private const byte ItemFlag = 1;
    private const byte IntentFlag = 2;
    private const byte IntentWritesFlag = 4;
    private const byte IntentItemFlag = 8;
    private const byte AllFlags = ItemFlag | IntentFlag | IntentWritesFlag | IntentItemFlag;
    private const int DigitsBytesMax = 16;

    /// <summary>The maximum nesting depth when decoding. Requests have a lower limit, so a stored item that is deeper must be corrupt.</summary>
    internal const int DepthMax = 2 * Limits.ItemDepthMax;

    /// <summary>Smaller items are not worth encoding a second time.</summary>
    private const int CompactedBytesMin = 4096;

    /// <param name="key">The key attributes, which are omitted from the cell.</param>
    public static void Write(IBufferWriter<byte> destination, StoredItem stored, Item key)
    {
        var hold = stored.Intent;
        destination.WriteByte(Format);
        destination.WriteByte((byte)(
            (stored.Item is null ? 0 : ItemFlag) | (hold is null ? 0 : IntentFlag) | (hold is { Writes: true } ? IntentWritesFlag : 0) | (hold?.Item is null ? 0 : IntentItemFlag)));
        destination.WriteVariable((uint)stored.Entries.Length);
        foreach (var (index, basis) in stored.Entries)
        {
            destination.WriteInt64(index);
            destination.WriteInt64(basis);
        }

        if (stored.Item is { } item)
        {
            WriteItem(destination, item, key);
        }

        if (hold is not null)
        {
            WriteText(destination, hold.Transaction);
            destination.WriteGuid(hold.Attempt);
        }

        if (hold?.Item is { } next)
        {
            WriteItem(destination, next, key);
        }
    }

    /// <param name="cell">The cell's bytes. The returned text and binary values reference this memory.</param>
    /// <param name="key">The key attributes, which are added to the item.</param>
    /// <exception cref="MalformedDataException">The cell is not a valid item.</exception>
    public static StoredItem Read(ReadOnlyMemory<byte> cell, Item key)
    {
        var reader = new ByteReader(cell.Span);
        var (format, flags) = (reader.ReadByte(), reader.ReadByte());
        if (format != Format || (flags & ~AllFlags) != 0)
        {
            throw new MalformedDataException($"an item of format {format} with flags {flags}; this node reads format {Format}");
        }

        var entries = new EntryMark[reader.ReadCount(Limits.ItemIndexesMax, "index entries")];
        for (var i = 0; i < entries.Length; i++)
        {
            entries[i] = new EntryMark(reader.ReadInt64(), reader.ReadInt64());
        }

        var item = (flags & ItemFlag) == 0 ? null : ReadItem(ref reader, cell, key);
        var hold = (flags & IntentFlag) == 0 ? null
            : new ItemIntent(ReadText(ref reader), reader.ReadGuid(), (flags & IntentWritesFlag) != 0, (flags & IntentItemFlag) == 0 ? null : ReadItem(ref reader, cell, key));
        reader.ExpectEnd("the item");
        return new StoredItem(item) { Entries = ImmutableCollectionsMarshal.AsImmutableArray(entries), Intent = hold };
    }

    /// <summary>Returns an equal item, which is encoded if it is large and has many values.</summary>
    public static Item Compact(Item item)
    {
        if (item.Size < CompactedBytesMin)
        {
            return item;
        }

        var bytes = new ArrayBufferWriter<byte>();
        WriteItem(bytes, item, Item.Empty);
        var reader = new ByteReader(bytes.WrittenSpan);
        return TryReadEncoded(ref reader, bytes.WrittenMemory, Item.Empty) ?? item;
    }

    internal static void WriteItem(IBufferWriter<byte> destination, Item item, Item key)
    {
        destination.WriteVariable((uint)(item.Count - key.Count));
        foreach (var (name, value) in item)
        {
            if (key[name] is null)
            {
                WriteText(destination, name);
                destination.WriteByte((byte)value.Kind);
                WriteValue(destination, value);
            }
        }
    }

    private static void WriteValue(IBufferWriter<byte> destination, ItemValue value)
    {
        switch (value.Kind)
        {
            case ItemKind.S or ItemKind.B:
                destination.WriteBlock(value.Bytes.Span);
                break;
            case ItemKind.N:
                Span<byte> digits = stackalloc byte[DigitsBytesMax];
                ((BigInteger)value.Number.Digits).TryWriteBytes(digits, out var length, isBigEndian: true);
                destination.WriteUInt16((ushort)value.Number.Exponent);
                destination.WriteBlock(digits[..length]);
                break;
            case ItemKind.BOOL:
                destination.WriteBoolean(value.IsTrue);
                break;
            case ItemKind.M:
                WriteItem(destination, value.Members, Item.Empty);
                break;
            case var _ when value.Encoded is { } encoded:
                destination.Write(encoded.Bytes.Span);
                break;
            case not ItemKind.NULL:
                destination.WriteVariable((uint)value.Elements.Length);
                foreach (var element in value.Elements)
                {
                    if (value.Kind == ItemKind.L)
                    {
                        destination.WriteByte((byte)element.Kind);
                    }

                    WriteValue(destination, element);
                }

                break;
        }
    }

    internal static Item ReadItem(ref ByteReader reader, ReadOnlyMemory<byte> cell, Item key) =>
        TryReadEncoded(ref reader, cell, key) ?? ReadItem(ref reader, cell, key, depth: 1);

    internal static MalformedDataException TooDeep() => new($"an item of more than {DepthMax} levels");

    private static Item? TryReadEncoded(ref ByteReader reader, ReadOnlyMemory<byte> cell, Item key) =>
        EncodedValue.TryRead(ref reader, cell, ItemKind.M, key, depth: 0) is { } encoded ? Item.Of(encoded) : null;

    private static Item ReadItem(ref ByteReader reader, ReadOnlyMemory<byte> cell, Item key, int depth)
    {
        var count = reader.ReadCount(reader.Remaining, "attributes");
        var attributes = new Dictionary<string, ItemValue>(count + key.Count);
        foreach (var (name, value) in key)
        {
            attributes[name] = value;
        }

        for (var i = 0; i < count; i++)
        {
            attributes[ReadText(ref reader)] = ReadValue(ref reader, cell, (ItemKind)reader.ReadByte(), depth);
        }

        return new Item(attributes);
    }

    internal static ItemValue ReadValue(ref ByteReader reader, ReadOnlyMemory<byte> cell, ItemKind kind, int depth) => kind switch
    {
        _ when depth > DepthMax => throw TooDeep(),
        ItemKind.S or ItemKind.B when reader.ReadBlock(reader.Remaining, "value").Length is var length => ItemValue.OfBytes(kind, cell.Slice(reader.Position - length, length)),
        ItemKind.N => ItemValue.Of(ReadNumber(ref reader)),
        ItemKind.BOOL => ItemValue.Of(reader.ReadBoolean("value")),
        ItemKind.NULL => ItemValue.Null,
        ItemKind.M => ItemValue.Of(ReadItem(ref reader, cell, Item.Empty, depth + 1)),
        ItemKind.L or ItemKind.SS or ItemKind.NS or ItemKind.BS => ReadElements(ref reader, cell, kind, depth + 1),
        _ => throw new MalformedDataException($"a value of kind {(byte)kind} in an item"),
    };

    private static ItemValue ReadElements(ref ByteReader reader, ReadOnlyMemory<byte> cell, ItemKind kind, int depth)
    {
        var elements = new ItemValue[reader.ReadCount(reader.Remaining, "elements")];
        for (var i = 0; i < elements.Length; i++)
        {
            elements[i] = ReadValue(ref reader, cell, kind == ItemKind.L ? (ItemKind)reader.ReadByte() : kind.Element, depth);
        }

        return ItemValue.OfOrdered(kind, ImmutableCollectionsMarshal.AsImmutableArray(elements));
    }

    internal static ItemNumber ReadNumber(ref ByteReader reader)
    {
        var exponent = (short)reader.ReadUInt16();
        try
        {
            return ItemNumber.Of(new BigInteger(reader.ReadBlock(DigitsBytesMax, "digits"), isBigEndian: true), exponent);
        }
        catch (OverflowException e)
        {
            throw new MalformedDataException($"a number in an item: {e.Message}");
        }
    }

    private static void WriteText(IBufferWriter<byte> destination, string text)
    {
        destination.WriteVariable((uint)Encoding.UTF8.GetByteCount(text));
        Encoding.UTF8.GetBytes(text, destination);
    }

    internal static string ReadText(ref ByteReader reader) => Encoding.UTF8.GetString(reader.ReadBlock(reader.Remaining, "name"));
}
