using System.Collections.Immutable;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Tables;

/// <summary>Validates key attribute values. The errors use DynamoDB's wording, because programs match on it.</summary>
internal static class KeyValues
{
    /// <summary>Whether the item has every attribute of the key, with a valid type and size.</summary>
    public static bool Fit(ItemKeySchema key, Item item) =>
        Fit(key.Hashes, item, DynamoLimits.HashKeyBytesMax) && Fit(key.Ranges, item, DynamoLimits.RangeKeyBytesMax);

    /// <param name="index">The name of the index that owns the key, or null for the table's key.</param>
    /// <exception cref="DynamoException">The value has the wrong type or size.</exception>
    public static ItemValue Check(ItemKeySchema key, KeyAttribute part, ItemValue value, string? index = null) =>
        SizeOf(part, value) is > 0 and var size && size <= BytesMax(key, part) ? value : throw Misfit(key, part, value, index);

    /// <summary>Checks the size limit that an attribute shares with the key's other hash attributes, or with its other range attributes.</summary>
    /// <param name="values">The values of the key's attributes. Some may be missing.</param>
    public static void CheckTotal(ItemKeySchema key, KeyAttribute part, Item values)
    {
        if (!key.IsMultiAttribute)
        {
            return;
        }

        var (parts, word) = key.Hashes.Contains(part) ? (key.Hashes, "hash") : (key.Ranges, "range");
        var total = 0;
        foreach (var one in parts)
        {
            total += SizeOf(one, values[one.Name]);
        }

        if (total > BytesMax(key, part))
        {
            throw ItemParser.Invalid($"Aggregated size of all {word} keys has exceeded the size limit of {BytesMax(key, part)} bytes");
        }
    }

    public static DynamoException Mismatch() => DynamoException.Validation("The provided key element does not match the schema");

    private static bool Fit(ImmutableArray<KeyAttribute> parts, Item item, int room)
    {
        foreach (var part in parts)
        {
            var size = SizeOf(part, item[part.Name]);
            if (size == 0 || size > room)
            {
                return false;
            }

            room -= size;
        }

        return true;
    }

    /// <summary>Returns zero if the value is missing, is empty or has the wrong type.</summary>
    private static int SizeOf(KeyAttribute part, ItemValue? value) => value?.Kind == part.Kind ? value.Size : 0;

    private static int BytesMax(ItemKeySchema key, KeyAttribute part) =>
        key.PlaceOf(part.Name) < key.Hashes.Length ? DynamoLimits.HashKeyBytesMax : DynamoLimits.RangeKeyBytesMax;

    private static DynamoException Misfit(ItemKeySchema key, KeyAttribute part, ItemValue value, string? index)
    {
        var name = Quoted.Of(part.Name);
        if (value.Kind != part.Kind)
        {
            return ItemParser.Invalid(index is null
                ? $"Type mismatch for key {name} expected: {part.Kind} actual: {value.Kind}"
                : $"Type mismatch for Index Key {name} Expected: {part.Kind} Actual: {value.Kind} IndexName: {index}");
        }

        var (limit, empty) = (BytesMax(key, part), $"The AttributeValue for a key attribute cannot contain an empty {(part.Kind == ItemKind.S ? "string" : "binary")} value.");
        return (value.Size, index) switch
        {
            (0, null) => DynamoException.EmptyKey($"{empty} Key: {name}"),
            (0, _) => DynamoException.EmptyKey($"A value specified for a secondary index key is not supported. {empty} IndexName: {index}, IndexKey: {name}"),
            (_, not null) => ItemParser.Invalid($"Size limit exceeded for Index Key {name} Actual Size: {value.Size} bytes Max Size: {limit} bytes IndexName: {index}"),

            // The missing space is DynamoDB's.
            _ when key.Hashes.Contains(part) => ItemParser.Invalid($"Size of hashkey has exceeded the maximum size limit of{limit} bytes"),
            _ => ItemParser.Invalid($"Aggregated size of all range keys has exceeded the size limit of {limit} bytes"),
        };
    }
}
