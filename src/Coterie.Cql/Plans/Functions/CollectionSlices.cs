using System.Buffers;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans.Functions;

/// <summary>Selects elements and slices of sets and maps by key.</summary>
internal static class CollectionSlices
{
    public static bool Contains(SetType set, ReadOnlySpan<byte> value, ReadOnlySpan<byte> element)
    {
        var reader = new CollectionReader(value, 1);
        while (reader.MoveNext())
        {
            if (set.Element.CompareValues(reader.Current, element) == 0)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The elements between two inclusive keys (null is unbounded). An empty multi-cell slice is null.</summary>
    public static byte[]? Slice(CollectionType type, ReadOnlySpan<byte> collection, byte[]? from, byte[]? to)
    {
        var (key, width) = (type.PartType(0), CollectionBytes.Width(type));
        var count = 0;
        var slice = new CollectionWriter(width);
        var reader = new CollectionReader(collection, width);
        var isIn = false;
        for (var i = 0; reader.MoveNext(); i++)
        {
            if (i % width == 0)
            {
                isIn = IsBetween(key, reader.Current, from, to);
                count += isIn ? 1 : 0;
            }

            if (isIn)
            {
                slice.Add(reader.Current);
            }
        }

        if (count == 0 && type.IsMultiCell)
        {
            return null;
        }

        var result = new ArrayBufferWriter<byte>();
        slice.CopyTo(result);
        return result.WrittenSpan.ToArray();
    }

    public static bool IsBetween(CqlType type, ReadOnlySpan<byte> key, byte[]? from, byte[]? to) =>
        (from is null || type.CompareValues(key, from) >= 0) && (to is null || type.CompareValues(key, to) <= 0);
}
