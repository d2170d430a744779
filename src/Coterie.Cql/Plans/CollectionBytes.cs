using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>Helpers for the wire format of collections.</summary>
internal static class CollectionBytes
{
    /// <summary>The number of values per element: 2 for a map, otherwise 1.</summary>
    public static int Width(CqlType type) => type is MapType ? 2 : 1;

    /// <summary>Whether the type's values need normalizing. Frozen sets and maps can become cell keys, so equal ones must have the same encoding.</summary>
    public static bool MustBeNormalized(CqlType type) => type switch
    {
        ListType { Frozen: false } list => list.Element.HasNormalForm,
        SetType { Frozen: false } set => set.Element.HasNormalForm,
        MapType { Frozen: false } map => map.Key.HasNormalForm || map.Value.HasNormalForm,
        _ => type.HasNormalForm,
    };

    /// <summary>Whether a value has no elements, or only null fields. A multi-cell column treats such a value as null.</summary>
    public static bool IsEmpty(CqlType type, ReadOnlySpan<byte> value)
    {
        if (type is not FieldsType fields)
        {
            return new CollectionReader(value, Width(type)).Count == 0;
        }

        var reader = new FieldsReader(value);
        foreach (var _ in fields.FieldTypes)
        {
            if (reader.TryNext(out var _))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The cell key of a field of a non-frozen user-defined type.</summary>
    public static byte[] KeyOfField(int place) => [(byte)(place >> 8), (byte)place];
}
