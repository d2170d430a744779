using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;

namespace Coterie.Model.Rows;

/// <summary>
/// Merkle tree hashes of entries: rows, static rows, and range and partition deletions. A set's hash is the sum of its entries' hashes
/// modulo 2^128, so sets can be merged and split without rereading them. XxHash128 is not cryptographic: replicas are trusted, and a chance
/// collision would have to recur in every exchange.
/// </summary>
/// <remarks>This is the additive hash, modulo 2^128, of Clarke et al., "Incremental Multiset Hash Functions" (2003).</remarks>
public static class EntryHash
{
    /// <summary>A key starts a Merkle tree leaf if its hash ends in this many zero bits, or more on a node with very many rows.</summary>
    public const int LeafBitsMin = 8;

    /// <summary>Hashes one entry: its key (see "Data key" in docs/formats.md) and its row's logical content.</summary>
    /// <returns>False if the row has no logical content and does not count.</returns>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static bool TryOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, out UInt128 hash) =>
        MeaningHash.TryOfRow(MeaningHash.OfKey(key), row, out hash);

    /// <summary>Hashes an entry's encoded bytes, for a row that cannot be decoded.</summary>
    public static UInt128 OfBytes(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row)
    {
        // The key's hash seeds the row's, so equal rows under different keys hash differently.
        Span<byte> digest = stackalloc byte[16];
        XxHash128.Hash(row, digest, (long)OfKey(key));
        return BinaryPrimitives.ReadUInt128BigEndian(digest);
    }

    /// <summary>The key hash that identifies recently written keys and decides whether a key starts a Merkle tree leaf.</summary>
    public static ulong OfKey(ReadOnlySpan<byte> key) => XxHash3.HashToUInt64(key);

    /// <summary>
    /// Whether the entry starts a Merkle tree leaf. This depends only on the key, so replicas agree on boundaries without coordination.
    /// </summary>
    public static bool StartsLeaf(ulong keyHash, int bits = LeafBitsMin) => BitOperations.TrailingZeroCount(keyHash) >= bits;

    /// <summary>A 64-bit digest of an entry. The salt changes with each comparison, so a chance collision does not repeat.</summary>
    public static ulong Short(UInt128 hash, ulong salt)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, hash);
        return XxHash3.HashToUInt64(bytes, (long)salt);
    }
}
