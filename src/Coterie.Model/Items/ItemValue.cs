using System.Collections.Immutable;
using System.Text;

namespace Coterie.Model.Items;

/// <summary>The value of an attribute. Immutable. <see cref="Kind"/> says which of the other properties has it.</summary>
public sealed class ItemValue : IEquatable<ItemValue>
{
    /// <summary>What DynamoDB counts for a list or a map, besides one byte for each element.</summary>
    private const int DocumentBytes = 3;

    private readonly object? _content;

    private ItemValue(ItemKind kind, object? content = null, ReadOnlyMemory<byte> bytes = default) => (Kind, _content, Bytes) = (kind, content, bytes);

    public static ItemValue Null { get; } = new(ItemKind.NULL);

    public static ItemValue True { get; } = new(ItemKind.BOOL, true);

    public static ItemValue False { get; } = new(ItemKind.BOOL, false);

    /// <summary>Of scalars of one kind. Text is in the order of its UTF-8.</summary>
    public static Comparer<ItemValue> Order { get; } = Comparer<ItemValue>.Create(static (left, right) =>
        left.Kind == ItemKind.N ? left.Number.CompareTo(right.Number) : left.Bytes.Span.SequenceCompareTo(right.Bytes.Span));

    public ItemKind Kind { get; }

    /// <summary>Of binary, and the UTF-8 of text.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    public string Text => Encoding.UTF8.GetString(Bytes.Span);

    public ItemNumber Number => (ItemNumber)_content!;

    public bool IsTrue => _content is true;

    /// <summary>Of a list; or of a set, in <see cref="Order"/>.</summary>
    public ImmutableArray<ItemValue> Elements => (ImmutableArray<ItemValue>)_content!;

    public Item Members => (Item)_content!;

    /// <summary>In bytes, as DynamoDB counts it for its limits.</summary>
    public int Size => Kind switch
    {
        ItemKind.S or ItemKind.B => Bytes.Length,
        ItemKind.N => Number.Size,
        ItemKind.BOOL or ItemKind.NULL => 1,
        ItemKind.M => DocumentBytes + Members.Count + Members.Size,
        ItemKind.L => DocumentBytes + Elements.Length + Elements.Sum(static element => element.Size),
        _ => Elements.Sum(static element => element.Size),
    };

    /// <summary>One for anything but a list or a map with something in it.</summary>
    public int Depth => 1 + Kind switch
    {
        ItemKind.M => Members.Depth,
        ItemKind.L when !Elements.IsEmpty => Elements.Max(static element => element.Depth),
        _ => 0,
    };

    public static ItemValue Of(string text) => OfBytes(ItemKind.S, Encoding.UTF8.GetBytes(text));

    public static ItemValue Of(ItemNumber number) => new(ItemKind.N, number);

    public static ItemValue Of(long number) => Of(ItemNumber.Of(number));

    public static ItemValue Of(bool value) => value ? True : False;

    public static ItemValue Of(Item members) => new(ItemKind.M, members);

    /// <param name="kind">Text or binary.</param>
    public static ItemValue OfBytes(ItemKind kind, ReadOnlyMemory<byte> bytes) => new(kind, bytes: bytes);

    public static ItemValue OfList(ImmutableArray<ItemValue> elements) => new(ItemKind.L, elements);

    /// <param name="elements">In any order; equal ones count once.</param>
    public static ItemValue OfSet(ItemKind kind, IEnumerable<ItemValue> elements) => new(kind, elements.Distinct().Order(Order).ToImmutableArray());

    /// <summary>From the bytes that a key has in its CQL column.</summary>
    public static ItemValue FromColumn(ItemKind kind, ReadOnlyMemory<byte> bytes) => kind == ItemKind.N ? Of(ItemNumber.FromDecimal(bytes.Span)) : OfBytes(kind, bytes);

    /// <summary>The bytes of a scalar in a CQL column.</summary>
    public ReadOnlyMemory<byte> ToColumn() => Kind == ItemKind.N ? Number.ToDecimal() : Bytes;

    public bool Equals(ItemValue? other) => other is not null && Kind == other.Kind && Kind switch
    {
        ItemKind.S or ItemKind.B => Bytes.Span.SequenceEqual(other.Bytes.Span),
        ItemKind.L or ItemKind.SS or ItemKind.NS or ItemKind.BS => Elements.AsSpan().SequenceEqual(other.Elements.AsSpan()),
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

    /// <summary>Into a value that is known to be a set already.</summary>
    internal static ItemValue OfOrdered(ItemKind kind, ImmutableArray<ItemValue> elements) => new(kind, elements);
}
