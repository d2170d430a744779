using System.Text;

namespace Coterie.Model.Items;

/// <summary>An immutable map of attributes by name: a DynamoDB item, its key, or a nested map.</summary>
/// <param name="attributes">The item takes ownership of this dictionary.</param>
public sealed class Item(Dictionary<string, ItemValue> attributes) : IEquatable<Item>
{
    public static Item Empty { get; } = new([]);

    public int Count => attributes.Count;

    /// <summary>The size in bytes, including attribute names, as DynamoDB counts it for its limits.</summary>
    public int Size
    {
        get
        {
            var size = 0;
            foreach (var (name, value) in attributes)
            {
                size += Encoding.UTF8.GetByteCount(name) + value.Size;
            }

            return size;
        }
    }

    /// <summary>The nesting depth of the deepest value.</summary>
    public int Depth => Count == 0 ? 0 : attributes.Values.Max(static value => value.Depth);

    public IReadOnlyDictionary<string, ItemValue> Attributes => attributes;

    /// <summary>Null if the item has no such attribute.</summary>
    public ItemValue? this[string name] => attributes.GetValueOrDefault(name);

    public Dictionary<string, ItemValue>.Enumerator GetEnumerator() => attributes.GetEnumerator();

    /// <summary>Returns a mutable copy of the attributes, for building another item.</summary>
    public Dictionary<string, ItemValue> Copy() => new(attributes);

    public Item Where(Func<string, bool> isKept) => new(attributes.Where(attribute => isKept(attribute.Key)).ToDictionary());

    public bool Equals(Item? other) => other is not null && Count == other.Count && attributes.All(attribute => attribute.Value.Equals(other[attribute.Key]));

    public override bool Equals(object? obj) => Equals(obj as Item);

    public override int GetHashCode() => attributes.Values.Aggregate(0, static (hash, value) => hash ^ value.GetHashCode());
}
