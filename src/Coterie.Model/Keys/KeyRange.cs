using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Keys;

/// <summary>A table's storage keys from <paramref name="Lower"/> (inclusive) to <paramref name="Upper"/> (exclusive).</summary>
public readonly record struct KeyRange(byte[] Lower, byte[] Upper)
{
    /// <summary>The range of a whole table or index.</summary>
    public static KeyRange Of(StorageId storage) => OfTokens(storage, Token.Minimum, new Token(long.MaxValue));

    /// <summary>The range of entries with tokens in (<paramref name="start"/>, <paramref name="end"/>].</summary>
    public static KeyRange OfTokens(StorageId table, Token start, Token end)
    {
        var destination = new ArrayBufferWriter<byte>(DataKey.TokenStartBytes);
        if (start == Token.Minimum)
        {
            // Omit the token, so that the range includes the start of the table's first Merkle tree leaf. This adds no rows: no key has the minimum token.
            destination.WriteUInt32(table.Value);
        }
        else
        {
            DataKey.WriteTokenStart(table, new Token(start.Value + 1), destination);
        }

        var lower = destination.WrittenSpan.ToArray();
        destination.ResetWrittenCount();
        if (end.Value == long.MaxValue)
        {
            destination.WriteUInt32(checked(table.Value + 1));
        }
        else
        {
            DataKey.WriteTokenStart(table, new Token(end.Value + 1), destination);
        }

        return new KeyRange(lower, destination.WrittenSpan.ToArray());
    }

    public bool Contains(ReadOnlySpan<byte> key) => key.SequenceCompareTo(Lower) >= 0 && key.SequenceCompareTo(Upper) < 0;

    /// <summary>Splits the range at the given bounds, which must be sorted and lie inside it.</summary>
    public List<KeyRange> CutAt(IReadOnlyList<byte[]> bounds)
    {
        var parts = new List<KeyRange>(bounds.Count + 1);
        var lower = Lower;
        foreach (var bound in bounds)
        {
            parts.Add(new KeyRange(lower, bound));
            lower = bound;
        }

        parts.Add(new KeyRange(lower, Upper));
        return parts;
    }

    /// <summary>The intersection with an overlapping range from <paramref name="start"/> to <paramref name="end"/>.</summary>
    public KeyRange Within(byte[] start, byte[] end) => new(
        Lower.AsSpan().SequenceCompareTo(start) >= 0 ? Lower : start,
        Upper.AsSpan().SequenceCompareTo(end) <= 0 ? Upper : end);

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteBlock(Lower);
        destination.WriteBlock(Upper);
    }

    /// <exception cref="MalformedDataException">The bounds are not a key range of this table, or are too long.</exception>
    public static KeyRange Read(ref ByteReader reader, StorageId table)
    {
        var lower = reader.ReadBlock(Limits.DataKeyBytesMax, "lower bound");
        var upper = reader.ReadBlock(Limits.DataKeyBytesMax, "upper bound");
        if (!IsOf(lower, table.Value) || !(IsOf(upper, table.Value) || IsEndOf(upper, table.Value)) || lower.SequenceCompareTo(upper) >= 0)
        {
            throw new MalformedDataException($"bounds that are not a range of keys of table {table.Value}");
        }

        return new KeyRange(lower.ToArray(), upper.ToArray());
    }

    private static bool IsOf(ReadOnlySpan<byte> key, uint table) =>
        key.Length >= sizeof(uint) && System.Buffers.Binary.BinaryPrimitives.ReadUInt32BigEndian(key) == table;

    private static bool IsEndOf(ReadOnlySpan<byte> key, uint table) =>
        key.Length == sizeof(uint) && System.Buffers.Binary.BinaryPrimitives.ReadUInt32BigEndian(key) == table + 1;
}
