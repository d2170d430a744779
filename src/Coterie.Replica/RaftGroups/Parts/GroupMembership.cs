using System.Buffers;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Wire;

namespace Coterie.Replica.RaftGroups.Parts;

/// <summary>One node's membership in a Raft group. A node that leaves the group and joins it again has another.</summary>
/// <param name="MemberId">The member id, or <see cref="Founder"/>: a group without keyspaces has no roster that would give the id.</param>
internal readonly record struct GroupMembership(GroupId Group, byte MemberId)
{
    public const byte Founder = byte.MaxValue;

    /// <summary>The node's membership by the roster, which must include it.</summary>
    public static GroupMembership Of(NodeId node, GroupId group, RaftRoster roster) =>
        roster.MemberIdOf(node) is var id && roster.IsFounder(id) ? new(group, Founder) : new(group, (byte)id);
}

/// <summary>Memberships, as a peer reports them and as they are stored. Format: docs/formats.md.</summary>
/// <param name="AsOf">In a report, the peer's epoch. On disk, the incarnation of the loss that they preceded.</param>
internal sealed record MembershipList(long AsOf, IReadOnlySet<GroupMembership> Memberships) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(AsOf);
        destination.WriteVariable((uint)Memberships.Count);
        foreach (var (group, memberId) in Memberships.OrderBy(static one => (one.Group, one.MemberId)))
        {
            destination.WriteUInt64(group.Value);
            destination.WriteByte(memberId);
        }
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid list.</exception>
    public static MembershipList Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var asOf = reader.ReadInt64();
        var memberships = new HashSet<GroupMembership>();
        for (var left = reader.ReadCount(Limits.GroupsMax, "memberships"); left > 0; left--)
        {
            memberships.Add(new GroupMembership(new GroupId(reader.ReadUInt64()), reader.ReadByte()));
        }

        reader.ExpectEnd("a list of memberships");
        return new MembershipList(asOf, memberships);
    }
}
