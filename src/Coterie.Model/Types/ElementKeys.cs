using System.Buffers;
using Coterie.Model.Formats;

namespace Coterie.Model.Types;

/// <summary>
/// Encodes the keys of the cells of sets and maps. Replicas match cells by these bytes, so a value's key must not change when a
/// user-defined type in it gains a field. A key therefore omits trailing nulls beyond <see cref="UserType.KeyFields"/>.
/// </summary>
public static class ElementKeys
{
    /// <summary>The level from which a type in such keys can gain fields.</summary>
    public static FormatLevel Since { get; } = new(10);

    /// <summary>The type of the keys of a column's cells; null unless the column is a set or a map that is not frozen.</summary>
    public static CqlType? TypeIn(CqlType column) => column switch
    {
        SetType { Frozen: false } set => set.Element,
        MapType { Frozen: false } map => map.Key,
        _ => null,
    };

    /// <summary>Whether keys of this type may omit trailing null fields, so that a key can differ from the value that it encodes.</summary>
    public static bool OmitFields(CqlType type) => type.UserTypes.Any(static user => user.PinnedFields is not null);

    /// <summary>Returns the cell key for a set's element or a map's key.</summary>
    /// <param name="value">A valid value in its normal form.</param>
    public static ReadOnlySpan<byte> Of(CqlType type, ReadOnlySpan<byte> value) => type switch
    {
        _ when value.IsEmpty => value,
        FieldsType fields => OfFields(fields, value),
        CollectionType collection => OfCollection(collection, value),
        VectorType vector => OfVector(vector, value),
        _ => value,
    };

    private static ReadOnlySpan<byte> OfFields(FieldsType type, ReadOnlySpan<byte> value)
    {
        var (key, length) = (new ArrayBufferWriter<byte>(), 0);
        var kept = type is UserType user ? user.KeyFields : type.FieldTypes.Length;
        var reader = new FieldsReader(value);
        for (var place = 0; place < type.FieldTypes.Length; place++)
        {
            var isPresent = reader.TryNext(out var field);
            if (isPresent)
            {
                FieldsType.WriteField(key, Of(type.FieldTypes[place], field));
            }
            else
            {
                FieldsType.WriteNull(key);
            }

            length = isPresent || place < kept ? key.WrittenCount : length;
        }

        return key.WrittenSpan[..length];
    }

    private static ReadOnlySpan<byte> OfCollection(CollectionType type, ReadOnlySpan<byte> value)
    {
        var parts = new CollectionWriter(type.Width);
        var reader = new CollectionReader(value, type.Width);
        for (var i = 0; reader.MoveNext(); i++)
        {
            parts.Add(Of(type.PartType(i), reader.Current));
        }

        var key = new ArrayBufferWriter<byte>();
        parts.CopyTo(key);
        return key.WrittenSpan;
    }

    private static ReadOnlySpan<byte> OfVector(VectorType type, ReadOnlySpan<byte> value)
    {
        var key = new ArrayBufferWriter<byte>();
        var reader = type.Read(value);
        while (reader.MoveNext())
        {
            type.WriteElement(key, Of(type.Element, reader.Current));
        }

        return key.WrittenSpan;
    }
}
