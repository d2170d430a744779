using System.Collections.Immutable;
using System.Text;

namespace Coterie.Model.Items;

/// <summary>An immutable DynamoDB attribute value. <see cref="Kind"/> determines which property holds the content.</summary>
public sealed class ItemValue : IEquatable<ItemValue>
{
    /// <summary>The size overhead that DynamoDB counts for a list or map, in addition to one byte per element.</summary>
    internal const int DocumentBytes = 3;

    private readonly object? _content;

    private ItemValue(ItemKind kind, object? content = null, ReadOnlyMemory<byte> bytes = default) => (Kind, _content, Bytes) = (kind, content, bytes);

    public static ItemValue Null { get; } = new(ItemKind.NULL);

    public static ItemValue True { get; } = new(ItemKind.BOOL, true);

    public static ItemValue False { get; } = new(ItemKind.BOOL, false);

    /// <summary>Compares scalars of the same kind. Strings are ordered by their UTF-8 bytes.</summary>
    public static Comparer<ItemValue> Order { get; } = Comparer<ItemValue>.Create(static (left, right) =>
        left.Kind == ItemKind.N ? left.Number.CompareTo(right.Number) : left.Bytes.Span.SequenceCompareTo(right.Bytes.Span));

    public ItemKind Kind { get; }

    /// <summary>The bytes of a binary value, or the UTF-8 bytes of a string.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    public string Text => Encoding.UTF8.GetString(Bytes.Span);

    public ItemNumber Number => (ItemNumber)_content!;

    public bool IsTrue => _content is true;

    /// <summary>The elements of a list, or of a set sorted by <see cref="Order"/>.</summary>
    public ImmutableArray<ItemValue> Elements => Encoded?.Elements ?? (ImmutableArray<ItemValue>)_content!;

    public int ElementCount => Encoded?.Count ?? Elements.Length;

    public Item Members => (Item)_content!;

    /// <summary>The size in bytes, as DynamoDB counts it for its limits.</summary>
    public int Size => Kind switch
    {
        ItemKind.S or ItemKind.B => Bytes.Length,
        ItemKind.N => Number.Size,
        ItemKind.BOOL or ItemKind.NULL => 1,
        ItemKind.M => DocumentBytes + Members.Count + Members.Size,
        _ when Encoded is { } encoded => encoded.Size,
        ItemKind.L => DocumentBytes + Elements.Length + Elements.Sum(static element => element.Size),
        _ => Elements.Sum(static element => element.Size),
    };

    /// <summary>The nesting depth: 1 for everything except a non-empty list or map.</summary>
    public int Depth => Encoded?.Depth ?? 1 + Kind switch
    {
        ItemKind.M => Members.Depth,
        ItemKind.L when !Elements.IsEmpty => Elements.Max(static element => element.Depth),
        _ => 0,
    };

    /// <summary>The content of a list or set that has not been decoded; otherwise null.</summary>
    internal EncodedValue? Encoded => _content as EncodedValue;

    public static ItemValue Of(string text) => OfBytes(ItemKind.S, Encoding.UTF8.GetBytes(text));

    public static ItemValue Of(ItemNumber number) => new(ItemKind.N, number);

    public static ItemValue Of(long number) => Of(ItemNumber.Of(number));

    public static ItemValue Of(bool value) => value ? True : False;

    public static ItemValue Of(Item members) => new(ItemKind.M, members);

    /// <param name="kind"><c>S</c> (string) or <c>B</c> (binary).</param>
    public static ItemValue OfBytes(ItemKind kind, ReadOnlyMemory<byte> bytes) => new(kind, bytes: bytes);

    public static ItemValue OfList(ImmutableArray<ItemValue> elements) => new(ItemKind.L, elements);

    /// <param name="elements">The elements in any order; duplicates are removed.</param>
    public static ItemValue OfSet(ItemKind kind, IEnumerable<ItemValue> elements) => new(kind, elements.Distinct().Order(Order).ToImmutableArray());

    /// <summary>Decodes a key attribute from the bytes of its CQL column.</summary>
    public static ItemValue FromColumn(ItemKind kind, ReadOnlyMemory<byte> bytes) => kind == ItemKind.N ? Of(ItemNumber.FromDecimal(bytes.Span)) : OfBytes(kind, bytes);

    /// <summary>Encodes a scalar as the value of a CQL column.</summary>
    public ReadOnlyMemory<byte> ToColumn() => Kind == ItemKind.N ? Number.ToDecimal() : Bytes;

    /// <summary>Unlike <see cref="Elements"/>, decodes only this element of a large list.</summary>
    public ItemValue ElementAt(int index) => Encoded?.ElementAt(index) ?? Elements[index];

    public bool Contains(ItemValue element) => Encoded?.ReadElements().Contains(element) ?? Elements.Contains(element);

    public bool Equals(ItemValue? other) => other is not null && Kind == other.Kind && Kind switch
    {
        ItemKind.S or ItemKind.B => Bytes.Span.SequenceEqual(other.Bytes.Span),
        _ when Encoded is { } encoded && other.Encoded is { } others && encoded.Bytes.Span.SequenceEqual(others.Bytes.Span) => true,
        ItemKind.L or ItemKind.SS or ItemKind.NS or ItemKind.BS =>
            ElementCount == other.ElementCount && Elements.AsSpan().SequenceEqual(other.Elements.AsSpan()),
        _ => Equals(_content, other._content),
    };

    public override bool Equals(object? obj) => Equals(obj as ItemValue);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.Add(Kind);
        hash.Add(Kind == ItemKind.N ? Number : default);
        hash.AddBytes(Bytes.Span);
        return hash.ToHashCode();
    }

    internal static ItemValue OfEncoded(ItemKind kind, EncodedValue encoded) => new(kind, kind == ItemKind.M ? Item.Of(encoded) : encoded);

    /// <summary>Creates a list or set without sorting; a set's elements must already be sorted and distinct.</summary>
    internal static ItemValue OfOrdered(ItemKind kind, ImmutableArray<ItemValue> elements) => new(kind, elements);
}
