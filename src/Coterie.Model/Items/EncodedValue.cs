using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text;
using Coterie.Model.Wire;

namespace Coterie.Model.Items;

/// <summary>
/// An item with many values, or a large map, list or set within an item, kept in its stored encoding. Decoded values are objects, many
/// times larger than their bytes. So they are decoded on demand, one level at a time, and are only weakly referenced. A request then keeps
/// no more memory alive than the stored size.
/// </summary>
internal sealed class EncodedValue
{
    /// <summary>An item, or a part of an encoded one, with at most this many values is decoded at once.</summary>
    private const int DecodedValuesMax = 256;

    private readonly ItemKind _kind;
    private readonly Item _key;
    private WeakReference<object>? _decoded;
    private WeakReference<object>? _index;

    private EncodedValue(ItemKind kind, Item key) => (_kind, _key) = (kind, key);

    /// <summary>The validated bytes. Those of an item lack its key attributes.</summary>
    public ReadOnlyMemory<byte> Bytes { get; private init; }

    /// <summary><see cref="Item.Size"/> for an item or a map; otherwise <see cref="ItemValue.Size"/>.</summary>
    public int Size { get; private init; }

    /// <inheritdoc cref="ItemValue.Depth"/>
    public int Depth { get; private init; }

    /// <summary>The number of elements or attributes.</summary>
    public int Count { get; private init; }

    public Dictionary<string, ItemValue> Attributes => Cached(ref _decoded, static encoded => encoded.ReadAttributes());

    public ImmutableArray<ItemValue> Elements =>
        ImmutableCollectionsMarshal.AsImmutableArray(Cached(ref _decoded, static encoded => encoded.ReadElements().ToArray()));

    private PartIndex Parts => Cached(ref _index, static encoded => encoded.ReadIndex());

    /// <summary>Reads a value without decoding it. If it holds only a few values, returns null and reads nothing.</summary>
    /// <param name="kind"><c>M</c> for an item.</param>
    /// <param name="depth">0 for an item; 1 for a value.</param>
    public static EncodedValue? TryRead(ref ByteReader reader, ReadOnlyMemory<byte> cell, ItemKind kind, Item key, int depth)
    {
        if (reader.Remaining <= DecodedValuesMax || !HasParts(kind))
        {
            return null;
        }

        var ahead = reader;
        var (size, levels, values) = Measure(ref ahead, kind, depth);
        if (values <= DecodedValuesMax)
        {
            return null;
        }

        var bytes = cell[reader.Position..ahead.Position];
        var count = reader.ReadCount(reader.Remaining, "elements");
        var overhead = kind == ItemKind.M ? ItemValue.DocumentBytes + count : 0;
        reader = ahead;
        return new EncodedValue(kind, key) { Bytes = bytes, Size = key.Size + size - overhead, Depth = levels, Count = key.Count + count };
    }

    /// <summary>Decodes only one element of a list or set.</summary>
    public ItemValue ElementAt(int place)
    {
        var parts = Parts;
        var rest = Bytes[parts.Starts[place]..];
        var reader = new ByteReader(rest.Span);
        return parts.Large.GetValueOrDefault(place) ?? ReadPart(ref reader, rest);
    }

    /// <summary>Decodes only one attribute. Returns null if there is none of that name.</summary>
    public ItemValue? Attribute(string name)
    {
        var (parts, wanted) = (Parts, Encoding.UTF8.GetBytes(name));
        var hash = HashOf(wanted);
        for (var place = Array.IndexOf(parts.NameHashes, hash); place >= 0; place = Array.IndexOf(parts.NameHashes, hash, place + 1))
        {
            var rest = Bytes[parts.Starts[place]..];
            var reader = new ByteReader(rest.Span);
            if (reader.ReadBlock(reader.Remaining, "name").SequenceEqual(wanted))
            {
                return parts.Large.GetValueOrDefault(place) ?? ReadPart(ref reader, rest);
            }
        }

        return _key[name];
    }

    /// <summary>Decodes the elements of a list or set one by one, and keeps none.</summary>
    public IEnumerable<ItemValue> ReadElements()
    {
        var reader = new ByteReader(Bytes.Span);
        reader.ReadCount(reader.Remaining, "elements");
        for (var rest = Bytes[reader.Position..]; !rest.IsEmpty;)
        {
            var next = new ByteReader(rest.Span);
            var element = ReadPart(ref next, rest);
            rest = rest[next.Position..];
            yield return element;
        }
    }

    private static bool HasParts(ItemKind kind) => kind is ItemKind.L or ItemKind.M or ItemKind.SS or ItemKind.NS or ItemKind.BS;

    /// <summary>Validates and skips a value. Returns its size and depth as <see cref="ItemValue"/> has them, and counts values.</summary>
    private static (int Size, int Depth, int Values) Measure(ref ByteReader reader, ItemKind kind, int depth)
    {
        if (depth > ItemCodec.DepthMax)
        {
            throw ItemCodec.TooDeep();
        }

        if (!HasParts(kind))
        {
            var bytes = kind is ItemKind.S or ItemKind.B ? reader.ReadBlock(reader.Remaining, "value").Length
                : kind is ItemKind.N ? ItemCodec.ReadNumber(ref reader).Size
                : ItemCodec.ReadValue(ref reader, cell: default, kind, depth).Size;
            return (bytes, 1, 1);
        }

        var count = reader.ReadCount(reader.Remaining, "elements");
        var (size, deepest, values) = (0, 0, 1);
        for (var i = 0; i < count; i++)
        {
            size += kind == ItemKind.M ? reader.ReadBlock(reader.Remaining, "name").Length : 0;
            var part = Measure(ref reader, kind.IsSet ? kind.Element : (ItemKind)reader.ReadByte(), depth + 1);
            (size, deepest, values) = (size + part.Size, Math.Max(deepest, part.Depth), values + part.Values);
        }

        return kind.IsSet ? (size, 1, values) : (ItemValue.DocumentBytes + count + size, 1 + deepest, values);
    }

    private static int HashOf(ReadOnlySpan<byte> name)
    {
        var hash = default(HashCode);
        hash.AddBytes(name);
        return hash.ToHashCode();
    }

    private PartIndex ReadIndex()
    {
        var reader = new ByteReader(Bytes.Span);
        var count = reader.ReadCount(reader.Remaining, "elements");
        var parts = new PartIndex(new int[count], _kind == ItemKind.M ? new int[count] : [], []);
        for (var i = 0; i < count; i++)
        {
            parts.Starts[i] = reader.Position;
            if (_kind == ItemKind.M)
            {
                parts.NameHashes[i] = HashOf(reader.ReadBlock(reader.Remaining, "name"));
            }

            var kind = _kind.IsSet ? _kind.Element : (ItemKind)reader.ReadByte();
            if (TryRead(ref reader, Bytes, kind, Item.Empty, depth: 1) is { } encoded)
            {
                parts.Large[i] = ItemValue.OfEncoded(kind, encoded);
            }
            else
            {
                Measure(ref reader, kind, depth: 1);
            }
        }

        return parts;
    }

    private Dictionary<string, ItemValue> ReadAttributes()
    {
        var attributes = _key.Copy();
        var reader = new ByteReader(Bytes.Span);
        var count = reader.ReadCount(reader.Remaining, "attributes");
        attributes.EnsureCapacity(attributes.Count + count);
        for (var i = 0; i < count; i++)
        {
            attributes[ItemCodec.ReadText(ref reader)] = ReadPart(ref reader, Bytes);
        }

        return attributes;
    }

    private ItemValue ReadPart(ref ByteReader reader, ReadOnlyMemory<byte> cell)
    {
        var kind = _kind.IsSet ? _kind.Element : (ItemKind)reader.ReadByte();
        return TryRead(ref reader, cell, kind, Item.Empty, depth: 1) is { } encoded
            ? ItemValue.OfEncoded(kind, encoded)
            : ItemCodec.ReadValue(ref reader, cell, kind, depth: 1);
    }

    private T Cached<T>(ref WeakReference<object>? cache, Func<EncodedValue, T> decode)
        where T : class
    {
        if (cache is null || !cache.TryGetTarget(out var decoded))
        {
            cache = new WeakReference<object>(decoded = decode(this));
        }

        return (T)decoded;
    }

    /// <summary>Where each element or attribute starts, so that an expression with many paths scans the bytes once.</summary>
    /// <param name="Large">The parts that stay encoded, by their place.</param>
    private sealed record PartIndex(int[] Starts, int[] NameHashes, Dictionary<int, ItemValue> Large);
}
