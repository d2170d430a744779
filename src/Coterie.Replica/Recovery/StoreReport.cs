using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;
using Coterie.Raft;
using Coterie.Replica.RaftGroups;

namespace Coterie.Replica.Recovery;

/// <summary>A member's last store loss, and the state of its Raft logs. Format: docs/formats.md.</summary>
/// <param name="Epoch">The epoch whose groups <paramref name="Copies"/> lists; zero while the node has not loaded its Raft logs.</param>
/// <param name="LostAt">The epoch that recorded the member's last lost store: zero if it has lost none, null until it is recorded.</param>
/// <param name="Incarnation">The incarnation that the node took when it last lost writes; 0 if it never has.</param>
public sealed record StoreReport(Epoch Epoch, Epoch? LostAt, long Incarnation, ImmutableArray<GroupCopy> Copies) : IWritable
{
    private const long Unrecorded = -1;

    /// <inheritdoc cref="GroupMembers.HasUnreadableLog"/>
    public bool HasUnreadableLog { get; init; }

    /// <exception cref="MalformedDataException">The bytes are not a report.</exception>
    public static StoreReport Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var (epoch, lostAt, incarnation) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64());
        var copies = new GroupCopy[reader.ReadCount(Limits.GroupsMax, 50, "copies of groups")];
        for (var i = 0; i < copies.Length; i++)
        {
            copies[i] = new GroupCopy(
                new GroupId(reader.ReadUInt64()),
                reader.ReadInt64(),
                new LogPosition(reader.ReadInt64(), reader.ReadInt64()),
                Membership.Decode(reader.ReadBlock(Limits.RaftPayloadBytesMax, "membership")),
                reader.ReadBoolean("is passive"),
                reader.ReadBoolean("needs rows"));
        }

        var hasUnreadableLog = reader.Remaining > 0 && reader.ReadBoolean("has an unreadable log");
        reader.ExpectEnd("a report of a store");
        return new StoreReport(new Epoch(epoch), lostAt == Unrecorded ? null : new Epoch(lostAt), incarnation, [.. copies])
        {
            HasUnreadableLog = hasUnreadableLog,
        };
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Epoch.Value);
        destination.WriteInt64(LostAt?.Value ?? Unrecorded);
        destination.WriteInt64(Incarnation);
        destination.WriteInt32(Copies.Length);
        foreach (var copy in Copies)
        {
            destination.WriteUInt64(copy.Group.Value);
            destination.WriteInt64(copy.Term);
            destination.WriteInt64(copy.Last.Index);
            destination.WriteInt64(copy.Last.Term);
            destination.WriteBlock(copy.Membership.Encode());
            destination.WriteBoolean(copy.IsPassive);
            destination.WriteBoolean(copy.NeedsRows);
        }

        // Version 0.13.0 refuses a report with this byte, and so does not take over either.
        if (HasUnreadableLog)
        {
            destination.WriteBoolean(true);
        }
    }
}
