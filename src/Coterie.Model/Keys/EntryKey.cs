using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Pooling;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Keys;

/// <summary>
/// The key of an entry within its partition: the kind's byte, then for rows the clustering values. Each value is one lead byte
/// (0x40; 0x20 for an empty value, after which nothing follows) and its ordered encoding, all bits inverted where the column is descending.
/// </summary>
/// <remarks>
/// A bound is a prefix of such values. On its own it sorts before all keys with that prefix; followed by 0xFF, which is above every lead
/// byte, it sorts after them. A range tombstone's key is its kind, the length of its start bound (4 bytes, big endian), the start bound and
/// the end bound.
/// </remarks>
public static class EntryKey
{
    private const byte AfterAll = 0xFF;
    private const int LengthBytes = 4;

    /// <summary>The offset of the start bound in a range tombstone's key. The end bound follows it and ends the key.</summary>
    public const int RangeStartAt = 1 + LengthBytes;

    public static ReadOnlySpan<byte> Header => [(byte)EntryKind.Header];

    public static ReadOnlySpan<byte> Static => [(byte)EntryKind.Static];

    /// <summary>Appends the kind byte of rows. Then call <see cref="WriteClustering"/> for each clustering value in order.</summary>
    public static void BeginRow(IBufferWriter<byte> destination) => destination.Write([(byte)EntryKind.Row]);

    /// <summary>Appends one clustering value (its wire bytes).</summary>
    public static void WriteClustering(ColumnSchema column, ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        if (column.Descending)
        {
            using var inverted = InvertingWriter.Over(destination);
            OrderedValue.Write(column.Type, value, inverted);
        }
        else
        {
            OrderedValue.Write(column.Type, value, destination);
        }
    }

    /// <summary>Ends a bound that lies before or after all rows with the prefix written so far. A bound before the rows needs no extra byte, since a prefix (or
    /// a whole row key) sorts before all keys that start with it.</summary>
    public static void EndBound(bool after, IBufferWriter<byte> destination)
    {
        if (after)
        {
            destination.Write([AfterAll]);
        }
    }

    /// <summary>Reads the clustering value at the front of <paramref name="rest"/> (after the kind byte), appends its wire bytes, returns the bytes read.</summary>
    /// <exception cref="MalformedDataException">The bytes are not a valid clustering value.</exception>
    public static int ReadClustering(ColumnSchema column, ReadOnlySpan<byte> rest, IBufferWriter<byte> destination)
    {
        if (!column.Descending)
        {
            return OrderedValue.Read(column.Type, rest, destination);
        }

        var inverted = PooledArray.Rent(rest.Length);
        try
        {
            InvertingWriter.Invert(rest, inverted);
            return OrderedValue.Read(column.Type, inverted.AsSpan(0, rest.Length), destination);
        }
        finally
        {
            PooledArray.Return(inverted);
        }
    }

    /// <summary>Appends the clustering values of a bound as the fields of a tuple.</summary>
    /// <returns>Whether the bound lies after the rows that begin with these values, instead of before them.</returns>
    /// <exception cref="MalformedDataException">The bytes are not a bound.</exception>
    public static bool ReadBound(ImmutableArray<ColumnSchema> clustering, ReadOnlySpan<byte> bound, IBufferWriter<byte> destination)
    {
        var value = new ArrayBufferWriter<byte>();
        var rest = bound[1..];
        for (var i = 0; i < clustering.Length && rest is not ([] or [AfterAll] or [0]); i++)
        {
            var ascending = rest.ToArray();
            if (clustering[i].Descending)
            {
                InvertingWriter.Invert(rest, ascending);
            }

            value.ResetWrittenCount();
            rest = rest[OrderedValue.ReadOfBound(clustering[i].Type, ascending, value)..];
            FieldsType.WriteField(destination, value.WrittenSpan);
        }

        return !rest.IsEmpty;
    }

    /// <summary>Writes the key of a range tombstone from the bound <paramref name="start"/> to the bound <paramref name="end"/>.</summary>
    public static void WriteRangeTombstone(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, IBufferWriter<byte> destination)
    {
        var span = destination.GetSpan(1 + LengthBytes);
        span[0] = (byte)EntryKind.RangeTombstone;
        BinaryPrimitives.WriteInt32BigEndian(span[1..], start.Length);
        destination.Advance(1 + LengthBytes);
        destination.Write(start);
        destination.Write(end);
    }

    /// <summary>The bounds of a range tombstone, each comparable to row keys by unsigned bytes: it covers start ≤ key &lt; end.</summary>
    /// <exception cref="MalformedDataException">The bytes are not a valid range tombstone key.</exception>
    public static void ReadRangeTombstone(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> start, out ReadOnlySpan<byte> end)
    {
        if (key.Length < 1 + LengthBytes || key[0] != (byte)EntryKind.RangeTombstone)
        {
            throw new MalformedDataException("The key of a range tombstone is too short or of another kind.");
        }

        var length = BinaryPrimitives.ReadInt32BigEndian(key[1..]);
        var bounds = key[(1 + LengthBytes)..];
        if (length < 0 || length > bounds.Length)
        {
            throw new MalformedDataException($"The start of a range tombstone of {length} bytes does not fit its key.");
        }

        start = bounds[..length];
        end = bounds[length..];
        if (!IsBound(start) || !IsBound(end))
        {
            throw new MalformedDataException("The bounds of a range tombstone are not row keys.");
        }
    }

    private static bool IsBound(ReadOnlySpan<byte> bound) => !bound.IsEmpty && bound[0] == (byte)EntryKind.Row;
}
