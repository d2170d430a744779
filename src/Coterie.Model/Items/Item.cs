using System.Text;

namespace Coterie.Model.Items;

/// <summary>An immutable map of attributes by name: a DynamoDB item, its key, or a nested map.</summary>
public sealed class Item : IEquatable<Item>
{
    /// <summary>The dictionary of attributes, or <see cref="EncodedValue"/>.</summary>
    private readonly object _content;

    /// <param name="attributes">The item takes ownership of this dictionary.</param>
    public Item(Dictionary<string, ItemValue> attributes) => _content = attributes;

    private Item(EncodedValue attributes) => _content = attributes;

    public static Item Empty { get; } = new([]);

    public int Count => _content is EncodedValue encoded ? encoded.Count : Decoded.Count;

    /// <summary>The size in bytes, including attribute names, as DynamoDB counts it for its limits.</summary>
    public int Size
    {
        get
        {
            if (_content is EncodedValue encoded)
            {
                return encoded.Size;
            }

            var size = 0;
            foreach (var (name, value) in Decoded)
            {
                size += Encoding.UTF8.GetByteCount(name) + value.Size;
            }

            return size;
        }
    }

    /// <summary>The nesting depth of the deepest value.</summary>
    public int Depth => _content is EncodedValue encoded ? encoded.Depth - 1
        : Count == 0 ? 0
        : Decoded.Values.Max(static value => value.Depth);

    public IReadOnlyDictionary<string, ItemValue> Attributes => Decoded;

    private Dictionary<string, ItemValue> Decoded =>
        _content is EncodedValue encoded ? encoded.Attributes : (Dictionary<string, ItemValue>)_content;

    /// <summary>Null if the item has no such attribute.</summary>
    public ItemValue? this[string name] => _content is EncodedValue encoded ? encoded.Attribute(name) : Decoded.GetValueOrDefault(name);

    public Dictionary<string, ItemValue>.Enumerator GetEnumerator() => Decoded.GetEnumerator();

    /// <summary>Returns a mutable copy of the attributes, for building another item.</summary>
    public Dictionary<string, ItemValue> Copy() => new(Decoded);

    public Item Where(Func<string, bool> isKept) => new(Decoded.Where(attribute => isKept(attribute.Key)).ToDictionary());

    public bool Equals(Item? other) => other is not null && Count == other.Count && other.Decoded is var others
        && Decoded.All(attribute => attribute.Value.Equals(others.GetValueOrDefault(attribute.Key)));

    public override bool Equals(object? obj) => Equals(obj as Item);

    public override int GetHashCode() => Decoded.Values.Aggregate(0, static (hash, value) => hash ^ value.GetHashCode());

    internal static Item Of(EncodedValue attributes) => new(attributes);
}
