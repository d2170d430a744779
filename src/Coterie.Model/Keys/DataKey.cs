using System.Buffers;
using System.Buffers.Binary;

namespace Coterie.Model.Keys;

/// <summary>
/// The storage engine's key for an entry: storage id (4 bytes, big endian), token (8 bytes, big endian, sign flipped), partition key
/// (escaped), entry key. So each table, token range and partition is a contiguous key range, with its entries in order.
/// </summary>
public static class DataKey
{
    /// <summary>The length of the storage id and token prefix.</summary>
    public const int TokenStartBytes = 12;

    /// <summary>The prefix of all entries of a partition. <paramref name="partitionKey"/> is Cassandra's serialized (routing) key.</summary>
    public static void WritePartition(StorageId table, Token token, ReadOnlySpan<byte> partitionKey, IBufferWriter<byte> destination)
    {
        WriteTokenStart(table, token, destination);
        OrderedBytes.WriteEscaped(partitionKey, destination);
    }

    /// <summary>Writes the lower bound of all keys with this token, where a range scan starts.</summary>
    public static void WriteTokenStart(StorageId table, Token token, IBufferWriter<byte> destination)
    {
        var span = destination.GetSpan(TokenStartBytes);
        BinaryPrimitives.WriteUInt32BigEndian(span, table.Value);
        BinaryPrimitives.WriteUInt64BigEndian(span[4..], (ulong)token.Value ^ (1UL << 63));
        destination.Advance(TokenStartBytes);
    }

    /// <summary>The key of the row that a storage record belongs to. Each row is one record, so this is the record's own key.</summary>
    public static ReadOnlySpan<byte> RowOf(ReadOnlySpan<byte> recordKey) => recordKey;

    /// <summary>The length of the key prefix that all entries of the partition share.</summary>
    /// <exception cref="MalformedDataException">The bytes are not a key of a table's data.</exception>
    public static int PartitionLengthOf(ReadOnlySpan<byte> key) => key.Length < TokenStartBytes
        ? throw new MalformedDataException($"A data key of {key.Length} bytes is too short.")
        : TokenStartBytes + OrderedBytes.LengthOfEscaped(key[TokenStartBytes..]);

    /// <summary>Reads the token from a key of at least <see cref="TokenStartBytes"/> bytes.</summary>
    public static Token TokenOf(ReadOnlySpan<byte> key) => new((long)(BinaryPrimitives.ReadUInt64BigEndian(key[4..]) ^ (1UL << 63)));

    /// <summary>Reads the storage id from a key.</summary>
    public static StorageId TableOf(ReadOnlySpan<byte> key) => new(BinaryPrimitives.ReadUInt32BigEndian(key));

    /// <summary>Splits a key of a table's data. Returns where the entry key begins; the partition key is appended unescaped.</summary>
    /// <exception cref="MalformedDataException">The bytes are not a valid data key.</exception>
    public static int Read(ReadOnlySpan<byte> key, out StorageId table, out Token token, IBufferWriter<byte> partitionKey)
    {
        if (key.Length < TokenStartBytes)
        {
            throw new MalformedDataException($"A data key of {key.Length} bytes is too short.");
        }

        table = new StorageId(BinaryPrimitives.ReadUInt32BigEndian(key));
        token = TokenOf(key);
        return TokenStartBytes + OrderedBytes.ReadEscaped(key[TokenStartBytes..], partitionKey);
    }
}
