using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Mutations;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// What an entry of a group's log carries: a mutation whose timestamps the leader has set, the stamp it set, and the id of a write that may be asked for again. Stamps rise along the log, so merging rows,
/// which goes by timestamps, has the same effect as applying the log in order, and applying an entry twice changes nothing.
/// </summary>
internal static class GroupCommand
{
    /// <summary>A statement's own writes may be this much before its stamp: what replaces a collection deletes the old one just before.</summary>
    public const long StampStep = 2;

    private const int StampBytes = sizeof(long);
    private const int IdBytes = 16;
    private const int DivisionBytes = StampBytes + 1 + sizeof(long);

    /// <summary>Behind the stamp: an id follows. No mutation begins so.</summary>
    private const byte HasId = 0;

    /// <summary>Behind the stamp: an epoch follows, and nothing else. No mutation begins so.</summary>
    private const byte Divides = 2;

    /// <summary>From here on others have a part of the group's ranges, as the metadata of this epoch say.</summary>
    /// <param name="stamp">Later than all before it; those of the new groups are above it.</param>
    public static byte[] Division(long stamp, Epoch epoch)
    {
        var bytes = new ArrayBufferWriter<byte>(DivisionBytes);
        bytes.WriteInt64(stamp);
        bytes.WriteByte(Divides);
        bytes.WriteInt64(epoch.Value);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Nothing but the stamp.</summary>
    public static byte[] Stamp(long stamp) => Division(stamp, Epoch.Zero);

    /// <summary>False: a division, or nothing but a stamp.</summary>
    public static bool IsWrite(ReadOnlySpan<byte> payload) => payload.Length != DivisionBytes || payload[StampBytes] != Divides;

    /// <summary>Null: none.</summary>
    public static Epoch? DivisionOf(ReadOnlySpan<byte> payload) =>
        !IsWrite(payload) && BinaryPrimitives.ReadInt64BigEndian(payload[(StampBytes + 1)..]) is not 0 and var epoch ? new Epoch(epoch) : null;

    /// <param name="mutation">Valid, with the coordinator's timestamps.</param>
    /// <param name="stamp">The leader's: of the newest that the mutation writes.</param>
    /// <param name="lists">The table's columns that are lists: what is added to them gets its place by the stamp.</param>
    /// <param name="id">Null: it is asked for once.</param>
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

    /// <exception cref="MalformedDataException">Not a command.</exception>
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
