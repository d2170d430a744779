using Coterie.Dynamo.Requests;
using Coterie.Model;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Tables;

/// <summary>What a value must be to serve as a part of a key. Programs look for DynamoDB's words in these errors.</summary>
internal static class KeyValues
{
    public static bool Fits(ItemKeySchema key, KeyAttribute part, ItemValue value) => value.Kind == part.Kind && value.Size is > 0 and var size && size <= BytesMax(key, part);

    /// <param name="index">The name of the index whose key it is; null: it is the table's.</param>
    /// <exception cref="DynamoException">It does not fit.</exception>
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
