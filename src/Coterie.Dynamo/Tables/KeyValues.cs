using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Tables;

/// <summary>Validates key attribute values. The errors use DynamoDB's wording, because programs match on it.</summary>
internal static class KeyValues
{
    public static bool Fits(ItemKeySchema key, KeyAttribute part, ItemValue value) => value.Kind == part.Kind && value.Size is > 0 and var size && size <= BytesMax(key, part);

    /// <param name="index">The name of the index that owns the key, or null for the table's key.</param>
    /// <exception cref="DynamoException">The value has the wrong type or size.</exception>
    public static ItemValue Check(ItemKeySchema key, KeyAttribute part, ItemValue value, string? index = null) => Fits(key, part, value) ? value : throw Misfit(key, part, value, index);

    private static int BytesMax(ItemKeySchema key, KeyAttribute part) => part == key.Hash ? DynamoLimits.HashKeyBytesMax : DynamoLimits.RangeKeyBytesMax;

    private static DynamoException Misfit(ItemKeySchema key, KeyAttribute part, ItemValue value, string? index)
    {
        var name = Quoted.Of(part.Name);
        if (value.Kind != part.Kind)
        {
            return ItemParser.Invalid(index is null
                ? $"Type mismatch for key {name} expected: {part.Kind} actual: {value.Kind}"
                : $"Type mismatch for Index Key {name} Expected: {part.Kind} Actual: {value.Kind} IndexName: {index}");
        }

        var place = index is null ? $"Key: {name}" : $"IndexName: {index}, IndexKey: {name}";
        return value.Size > 0
            ? ItemParser.Invalid($"Size of key has exceeded the maximum size limit of {BytesMax(key, part)} bytes. {place}")
            : DynamoException.EmptyKey($"The AttributeValue for a key attribute cannot contain an empty {(part.Kind == ItemKind.S ? "string" : "binary")} value. {place}");
    }
}
