using System.Buffers.Binary;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Counters;

/// <summary>
/// An element of a counter column: either one replica's sum, keyed by its counting identity, or one increment, keyed by the client's
/// request id so that retries are idempotent. The counter's value is the sum of its live elements. Format: docs/formats.md.
/// </summary>
public static class CounterElement
{
    public const int KeyBytes = 1 + 16;

    // The first byte of the key.
    private const byte OfReplica = 0;
    private const byte OfId = 1;
    private const byte OfFoldedIds = 2;

    /// <summary>The element key of the sum into which <see cref="IdFold"/> compacts old increments that have request ids. Versions up to 0.9.0 keep one such
    /// sum per replica, with the replica's counting identity in place of the zeros.</summary>
    public static ReadOnlySpan<byte> KeyOfFoldedIds => [OfFoldedIds, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    public static byte[] KeyOf(CountingId id) => [OfReplica, .. id.Value.ToByteArray(bigEndian: true)];

    /// <param name="id">The client's request id.</param>
    public static byte[] KeyOf(Guid id) => [OfId, .. id.ToByteArray(bigEndian: true)];

    public static bool IsOfId(ReadOnlySpan<byte> key) => key.Length == KeyBytes && key[0] == OfId;

    /// <exception cref="MalformedDataException">The value is not 8 bytes long.</exception>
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
