using System.Buffers;
using Coterie.Cql.Plans.Functions;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>Reads a multi-cell column's writetime or ttl result: a list in element or field order, with nulls for gaps.</summary>
internal static class CellStamps
{
    /// <summary>The greatest timestamp in the list; null if all are null.</summary>
    public static byte[]? Greatest(ReadOnlySpan<byte> stamps)
    {
        byte[]? greatest = null;
        var reader = new CollectionReader(stamps, 1, withNulls: true);
        while (reader.MoveNext())
        {
            if (!reader.IsNull && (greatest is null || NativeType.BigInt.Compare(reader.Current, greatest) > 0))
            {
                greatest = reader.Current.ToArray();
            }
        }

        return greatest;
    }

    public static byte[]? At(ReadOnlySpan<byte> stamps, int place)
    {
        var reader = new CollectionReader(stamps, 1, withNulls: true);
        while (reader.MoveNext())
        {
            if (place-- == 0)
            {
                return reader.IsNull ? null : reader.Current.ToArray();
            }
        }

        return null;
    }

    /// <param name="type">A map or a set.</param>
    public static byte[]? OfElement(CollectionType type, ReadOnlySpan<byte> stamps, ReadOnlySpan<byte> collection, byte[]? key) =>
        OfSlice(type, stamps, collection, key, key) is { } only ? At(only, 0) : null;

    /// <summary>Returns the write times or TTLs of the elements between two inclusive keys, or null if there are none. A null key is unbounded.</summary>
    /// <param name="type">A map or a set.</param>
    public static byte[]? OfSlice(CollectionType type, ReadOnlySpan<byte> stamps, ReadOnlySpan<byte> collection, byte[]? from, byte[]? to)
    {
        var (key, width) = (type.PartType(0), CollectionBytes.Width(type));
        var slice = new CollectionWriter(1);
        var count = 0;
        var reader = new CollectionReader(collection, width);
        var all = new CollectionReader(stamps, 1, withNulls: true);
        for (var i = 0; reader.MoveNext(); i++)
        {
            if (i % width != 0 || !all.MoveNext() || !CollectionSlices.IsBetween(key, reader.Current, from, to))
            {
                continue;
            }

            count++;
            if (all.IsNull)
            {
                slice.AddNull();
            }
            else
            {
                slice.Add(all.Current);
            }
        }

        if (count == 0)
        {
            return null;
        }

        var result = new ArrayBufferWriter<byte>();
        slice.CopyTo(result);
        return result.WrittenSpan.ToArray();
    }
}
