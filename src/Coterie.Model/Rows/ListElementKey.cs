using System.Buffers.Binary;
using Coterie.Model.Time;

namespace Coterie.Model.Rows;

/// <summary>The 16-byte keys of list cells, whose unsigned order is the list order: prepended elements, newest first, then appended or assigned elements,
/// oldest first. Layout: kind (1), timestamp (8), position in the request (3; descending for prepends), value hash (4). See
/// docs/decisions/0002-list-cells.md.</summary>
/// <remarks>A Raft leader assigns a write's timestamp, rewrites the keys of the write's new elements with that timestamp, and marks those keys as placed
/// (final). Keys of existing elements are already placed and stay unchanged. In leaderless keyspaces, a key holds the write's timestamp, whether the client or
/// Paxos chose it.</remarks>
public static class ListElementKey
{
    public const int Bytes = 16;

    private const int TimestampAt = 1;
    private const byte Prepended = 0x40;
    private const byte PrependedByLeader = 0x41;
    private const byte Appended = 0x80;
    private const byte AppendedByLeader = 0x81;
    private const int PlaceMax = 0xFF_FFFF;

    /// <param name="place">The element's position within the request.</param>
    /// <param name="hash">The hash of the element's value.</param>
    public static void Write(Span<byte> key, bool prepend, WriteTimestamp timestamp, int place, uint hash)
    {
        key[0] = prepend ? Prepended : Appended;
        WriteTimestamp(key, prepend, timestamp);
        place = prepend ? PlaceMax - place : place;
        key[9] = (byte)(place >> 16);
        key[10] = (byte)(place >> 8);
        key[11] = (byte)place;
        BinaryPrimitives.WriteUInt32BigEndian(key[12..], hash);
    }

    /// <summary>Whether the key belongs to a prepended or appended element whose position no Raft leader has made final.</summary>
    public static bool IsNew(ReadOnlySpan<byte> key) => key.Length == Bytes && key[0] is Prepended or Appended;

    /// <summary>Whether the key belongs to an appended element whose position no Raft leader has made final.</summary>
    public static bool IsNewlyAppended(ReadOnlySpan<byte> key) => key.Length == Bytes && key[0] == Appended;

    /// <summary>Reads the timestamp from the key of an element whose position no Raft leader has made final.</summary>
    public static WriteTimestamp TimestampOf(ReadOnlySpan<byte> key)
    {
        var ordered = BinaryPrimitives.ReadUInt64BigEndian(key[TimestampAt..]);
        return new WriteTimestamp((long)((key[0] == Prepended ? ~ordered : ordered) ^ (1UL << 63)));
    }

    /// <summary>Rewrites a new element's key for its write's final timestamp.</summary>
    /// <param name="key">The key of a new element (<see cref="IsNew"/>).</param>
    /// <param name="microseconds">The offset by which the write's timestamp is shifted.</param>
    /// <param name="byLeader">Whether a Raft leader is placing the element.</param>
    /// <param name="placed">Receives the new 16-byte key.</param>
    public static void Place(ReadOnlySpan<byte> key, long microseconds, bool byLeader, Span<byte> placed)
    {
        var prepend = key[0] == Prepended;
        key.CopyTo(placed);
        if (byLeader)
        {
            placed[0] = prepend ? PrependedByLeader : AppendedByLeader;
        }

        WriteTimestamp(placed, prepend, new WriteTimestamp(checked(TimestampOf(key).Microseconds + microseconds)));
    }

    private static void WriteTimestamp(Span<byte> key, bool prepend, WriteTimestamp timestamp)
    {
        var ordered = (ulong)timestamp.Microseconds ^ (1UL << 63);
        BinaryPrimitives.WriteUInt64BigEndian(key[TimestampAt..], prepend ? ~ordered : ordered);
    }
}
