using System.Collections.Immutable;
using Coterie.Model.Formats;

namespace Coterie.Model.Items;

/// <summary>The key of a DynamoDB table or index. Only a global index can have more than one hash attribute or more than one range attribute.</summary>
/// <param name="Hashes">The attributes of the partition key.</param>
/// <param name="Ranges">The attributes of the sort key, most significant first. Empty if there is no sort key.</param>
public sealed record ItemKeySchema(ImmutableArray<KeyAttribute> Hashes, ImmutableArray<KeyAttribute> Ranges)
{
    /// <summary>The maximum number of hash attributes, and of range attributes, as in DynamoDB.</summary>
    public const int AttributesMax = 4;

    public ItemKeySchema(KeyAttribute hash, KeyAttribute? range)
        : this([hash], range is null ? [] : [range])
    {
    }

    /// <summary>The format level that introduced multi-attribute keys.</summary>
    public static FormatLevel MultiAttributeSince { get; } = new(9);

    /// <summary>The hash attributes, then the range attributes.</summary>
    public ImmutableArray<KeyAttribute> All { get; } = [.. Hashes, .. Ranges];

    public bool IsMultiAttribute => Hashes.Length > 1 || Ranges.Length > 1;

    /// <summary>The first hash attribute. A table or local index has no other.</summary>
    public KeyAttribute Hash => Hashes[0];

    /// <summary>The first range attribute, or null if there is none. A table or local index has no other.</summary>
    public KeyAttribute? Range => Ranges.IsEmpty ? null : Ranges[0];

    public bool Has(string attribute) => PlaceOf(attribute) >= 0;

    /// <summary>Returns the attribute's position in <see cref="All"/>, or -1 if it is not part of the key.</summary>
    public int PlaceOf(string attribute)
    {
        var place = All.Length - 1;
        while (place >= 0 && All[place].Name != attribute)
        {
            place--;
        }

        return place;
    }
}

[System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1711", Justification = "An attribute is what DynamoDB calls it.")]
public sealed record KeyAttribute(string Name, ItemKind Kind);
