using System.Buffers.Binary;
using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Counters;

/// <summary>
/// One of the elements of which a counter column consists: what one replica has counted, under its counting identity, or what a client has added by an id of its own, which is the same however often it
/// is written. The value of the column is the sum of those that are alive.
/// Format: docs/formats.md.
/// </summary>
public static class CounterElement
{
    public const int KeyBytes = 1 + 16;

    // The first byte of the key.
    private const byte OfReplica = 0;
    private const byte OfId = 1;
    private const byte OfFoldedIds = 2;

    /// <summary>The key of the sum of folded ids (<see cref="IdFold"/>). Up to 0.9.0, each replica had such a sum, with its identity in place of the zeros.</summary>
    public static ReadOnlySpan<byte> KeyOfFoldedIds => [OfFoldedIds, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    public static byte[] KeyOf(CountingId id) => [OfReplica, .. id.Value.ToByteArray(bigEndian: true)];

    /// <param name="id">Of a client's request.</param>
    public static byte[] KeyOf(Guid id) => [OfId, .. id.ToByteArray(bigEndian: true)];

    public static bool IsOfId(ReadOnlySpan<byte> key) => key.Length == KeyBytes && key[0] == OfId;

    /// <exception cref="MalformedDataException">Not 8 bytes.</exception>
    public static long Read(ReadOnlySpan<byte> value) => value.Length == sizeof(long)
        ? BinaryPrimitives.ReadInt64BigEndian(value)
        : throw new MalformedDataException($"a part of a counter has {value.Length} bytes");

    internal static void Write(scoped ref RowWriter writer, ReadOnlySpan<byte> key, long amount, WriteTimestamp timestamp)
    {
        Span<byte> value = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, amount);
        writer.Element(key, new Cell { Kind = CellKind.Plain, Timestamp = timestamp, Value = value });
    }
}
