using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Mutations;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Replica.RaftGroups.Store;

/// <summary>
/// The payload of a Raft log entry: a mutation with the leader's timestamps, the leader's timestamp, and the id of a retryable write.
/// Timestamps rise along the log, so merging rows by timestamp equals applying the log in order, and is idempotent.
/// </summary>
internal static class GroupCommand
{
    /// <summary>The minimum gap between two entries' timestamps. A statement that replaces a collection also uses the timestamp just before its own.</summary>
    public const long StampStep = 2;

    private const int StampBytes = sizeof(long);
    private const int IdBytes = 16;
    private const int DivisionBytes = StampBytes + 1 + sizeof(long);

    /// <summary>A marker after the timestamp: a write id follows. No mutation starts with this byte.</summary>
    private const byte HasId = 0;

    /// <summary>A marker after the timestamp: only an epoch follows. No mutation starts with this byte.</summary>
    private const byte Divides = 2;

    /// <summary>Encodes a split: from this entry on, other groups own part of the ranges, as in this epoch's metadata.</summary>
    /// <param name="stamp">Later than all earlier timestamps. The new groups' timestamps are above it.</param>
    public static byte[] Division(long stamp, Epoch epoch)
    {
        var bytes = new ArrayBufferWriter<byte>(DivisionBytes);
        bytes.WriteInt64(stamp);
        bytes.WriteByte(Divides);
        bytes.WriteInt64(epoch.Value);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Encodes an entry that carries only a timestamp.</summary>
    public static byte[] Stamp(long stamp) => Division(stamp, Epoch.Zero);

    /// <summary>Returns false for a split or a timestamp-only entry.</summary>
    public static bool IsWrite(ReadOnlySpan<byte> payload) => payload.Length != DivisionBytes || payload[StampBytes] != Divides;

    /// <summary>Whether the entry carries only a timestamp.</summary>
    public static bool IsStamp(ReadOnlySpan<byte> payload) => !IsWrite(payload) && DivisionOf(payload) is null;

    /// <summary>Returns the epoch of a split entry; null for any other entry.</summary>
    public static Epoch? DivisionOf(ReadOnlySpan<byte> payload) =>
        !IsWrite(payload) && BinaryPrimitives.ReadInt64BigEndian(payload[(StampBytes + 1)..]) is not 0 and var epoch ? new Epoch(epoch) : null;

    /// <param name="mutation">A validated mutation, with the coordinator's timestamps.</param>
    /// <param name="stamp">The leader's timestamp for the mutation's newest write.</param>
    /// <param name="lists">The table's list columns, whose new elements are positioned by the timestamp.</param>
    /// <param name="id">The id of a retryable write; null if it is never retried.</param>
    public static byte[] Encode(ReadOnlySpan<byte> mutation, long stamp, IReadOnlySet<ColumnId> lists, Guid? id = null)
    {
        var bytes = new ArrayBufferWriter<byte>(StampBytes + 1 + IdBytes + mutation.Length + 16);
        bytes.WriteInt64(stamp);
        if (id is { } known)
        {
            bytes.WriteByte(HasId);
            known.TryWriteBytes(bytes.GetSpan(IdBytes), bigEndian: true, out _);
            bytes.Advance(IdBytes);
        }

        MutationShift.Write(mutation, new WriteTimestamp(stamp), lists, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    public static long StampOf(ReadOnlySpan<byte> payload) => BinaryPrimitives.ReadInt64BigEndian(payload);

    public static Guid? IdOf(ReadOnlySpan<byte> payload) => payload[StampBytes] == HasId ? new Guid(payload.Slice(StampBytes + 1, IdBytes), bigEndian: true) : null;

    public static ReadOnlySpan<byte> MutationOf(ReadOnlySpan<byte> payload) => payload[(payload[StampBytes] == HasId ? StampBytes + 1 + IdBytes : StampBytes)..];

    /// <exception cref="MalformedDataException">The payload is not a valid command.</exception>
    public static void Validate(ReadOnlySpan<byte> payload)
    {
        if (!IsWrite(payload))
        {
            return;
        }

        if (payload.Length <= StampBytes || (payload[StampBytes] == HasId && payload.Length <= StampBytes + 1 + IdBytes))
        {
            throw new MalformedDataException($"a command of {payload.Length} bytes");
        }

        MutationReader.Validate(MutationOf(payload));
    }
}
