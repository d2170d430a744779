using System.Buffers.Binary;
using System.IO.Hashing;

namespace Coterie.Model.Rows;

/// <summary>
/// Hashes a row's logical content: the sum, modulo 2^128, of one hash per deletion, marker and cell, each with its key. Replicas with the
/// same data get the same hash, however it is encoded or split into records. Layout of the hashed bytes: docs/formats.md.
/// </summary>
/// <remarks>
/// A header's range tombstone flag is not hashed; the range tombstones themselves are. XxHash128 is not cryptographic: replicas are
/// trusted.
/// </remarks>
public static class MeaningHash
{
    /// <summary>Longer keys and values are replaced by their hash, so that the hash input fits on the stack.</summary>
    private const int InPlaceMax = 128;

    private const int HashBytes = 16;
    private const int HeadBytes = HashBytes + 2 + 2 + 8 + 8 + 4;

    /// <summary>The kind of a hashed part. The numbers are part of the format.</summary>
    private enum Part : byte
    {
        Deletion = 1,
        Marker = 2,
        Column = 3,
        CollectionDeletion = 4,
        Element = 5,
    }

    /// <summary>Hashes a key, for use in the hashes of the data under it.</summary>
    public static UInt128 OfKey(ReadOnlySpan<byte> key) => XxHash128.HashToUInt128(key);

    /// <summary>Hashes a key nested in another, such as a row's key within its partition.</summary>
    public static UInt128 OfKey(UInt128 outer, ReadOnlySpan<byte> key)
    {
        Span<byte> both = stackalloc byte[2 * HashBytes];
        BinaryPrimitives.WriteUInt128BigEndian(both, outer);
        XxHash128.Hash(key, both[HashBytes..]);
        return XxHash128.HashToUInt128(both);
    }

    /// <summary>Hashes the deletion of a row, a range of rows or a partition.</summary>
    public static UInt128 OfDeletion(UInt128 key, Deletion deletion) =>
        deletion.IsNone ? 0 : Hash(key, Part.Deletion, default, [], Tombstone(deletion));

    /// <returns>False if the row has no logical content.</returns>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static bool TryOfRow(UInt128 key, ReadOnlySpan<byte> row, out UInt128 hash)
    {
        var reader = new RowReader(row);
        var says = !reader.RowDeletion.IsNone || reader.HasMarker;
        hash = OfDeletion(key, reader.RowDeletion);
        if (reader.HasMarker)
        {
            hash += Hash(key, Part.Marker, default, [], reader.Marker);
        }

        while (reader.MoveNext())
        {
            switch (reader.Part)
            {
                case RowPart.SimpleColumn:
                    hash += Hash(key, Part.Column, reader.Column, [], reader.CurrentCell);
                    break;
                case RowPart.Element:
                    hash += Hash(key, Part.Element, reader.Column, reader.ElementKey, reader.CurrentCell);
                    break;
                case RowPart.Collection when !reader.CollectionDeletion.IsNone:
                    hash += Hash(key, Part.CollectionDeletion, reader.Column, [], Tombstone(reader.CollectionDeletion));
                    break;
                default:
                    continue;
            }

            says = true;
        }

        return says;
    }

    private static Cell Tombstone(Deletion deletion) =>
        new() { Kind = CellKind.Tombstone, Timestamp = deletion.Timestamp, Created = deletion.Created };

    private static UInt128 Hash(UInt128 key, Part part, Ids.ColumnId column, ReadOnlySpan<byte> elementKey, in Cell cell)
    {
        Span<byte> bytes = stackalloc byte[HeadBytes + (2 * (sizeof(int) + InPlaceMax))];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, key);
        bytes[HashBytes] = (byte)part;
        bytes[HashBytes + 1] = (byte)cell.Kind;
        BinaryPrimitives.WriteUInt16BigEndian(bytes[(HashBytes + 2)..], column.Value);
        BinaryPrimitives.WriteInt64BigEndian(bytes[(HashBytes + 4)..], cell.Timestamp.Microseconds);
        BinaryPrimitives.WriteInt64BigEndian(bytes[(HashBytes + 12)..], cell.Kind == CellKind.Expiring ? cell.ExpiresAtSeconds : cell.Created.Milliseconds);
        BinaryPrimitives.WriteInt32BigEndian(bytes[(HashBytes + 20)..], cell.TtlSeconds);
        var length = HeadBytes + Append(elementKey, bytes[HeadBytes..]);
        length += Append(cell.Value, bytes[length..]);
        return XxHash128.HashToUInt128(bytes[..length]);
    }

    /// <summary>Appends the value's length, then its bytes or, if it is long, their hash.</summary>
    private static int Append(ReadOnlySpan<byte> value, Span<byte> destination)
    {
        BinaryPrimitives.WriteInt32BigEndian(destination, value.Length);
        if (value.Length <= InPlaceMax)
        {
            value.CopyTo(destination[sizeof(int)..]);
            return sizeof(int) + value.Length;
        }

        XxHash128.Hash(value, destination[sizeof(int)..]);
        return sizeof(int) + HashBytes;
    }
}
