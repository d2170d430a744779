using System.Buffers;
using System.Collections.Immutable;
using System.Numerics;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Serializes a <see cref="LeaderLayout"/>. See <c>docs/formats.md</c>.</summary>
internal static class LeaderLayoutCodec
{
    private const int KeyspaceBytesMax = 65_536;

    /// <summary>A flag in the byte that counts a group's founding members: the roster's abandoned members and parent group follow.</summary>
    private const byte HasMore = 0x80;

    /// <summary>Precedes a roster's restart, which precedes the roster. No count of founding members has this value.</summary>
    private const byte HasRestart = 0xFF;

    public static void Write(IBufferWriter<byte> writer, LeaderLayout layout)
    {
        writer.WriteInt32(layout.Groups.Count);
        foreach (var (group, roster) in layout.Groups)
        {
            writer.WriteUInt64(group.Value);
            if (roster.Restart is { } restart)
            {
                writer.WriteByte(HasRestart);
                writer.WriteByte((byte)restart.MemberId);
                writer.WriteInt64(restart.Incarnation);
                writer.WriteInt64(restart.Term);
            }

            writer.WriteByte((byte)(roster.Founders | (HasMoreOf(roster) ? HasMore : 0)));
            writer.WriteUInt64(roster.Present);
            writer.WriteUInt64(roster.ToCome);
            writer.WriteInt32(roster.Nodes.Length);
            foreach (var node in roster.Nodes)
            {
                writer.WriteNode(node);
            }

            if (HasMoreOf(roster))
            {
                writer.WriteUInt64(roster.Past);
                writer.WriteUInt64(roster.Parent?.Group.Value ?? 0);
                writer.WriteInt64(roster.Parent?.Since.Value ?? 0);
                writer.WriteInt64(roster.Parent?.Begun?.Value ?? 0);
            }
        }

        writer.WriteInt32(layout.Keyspaces.Count);
        foreach (var (keyspace, spans) in layout.Keyspaces)
        {
            writer.WriteString(keyspace);
            writer.WriteInt32(spans.Length);
            foreach (var span in spans)
            {
                writer.WriteInt64(span.End.Value);
                writer.WriteUInt64(span.Group.Value);
            }
        }
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid layout.</exception>
    public static LeaderLayout Read(ref ByteReader reader)
    {
        var groups = ImmutableSortedDictionary.CreateBuilder<GroupId, RaftRoster>();
        GroupId? lastGroup = null;
        for (var left = reader.ReadCount(Limits.GroupsMax, 29, "groups"); left > 0; left--)
        {
            groups.Add(ReadGroup(ref reader, ref lastGroup), ReadRoster(ref reader));
        }

        var keyspaces = ImmutableSortedDictionary.CreateBuilder<string, ImmutableArray<GroupSpan>>(StringComparer.Ordinal);
        string? last = null;
        for (var left = reader.ReadCount(Limits.KeyspacesMax, 8, "leader-based keyspaces"); left > 0; left--)
        {
            last = SchemaCodec.Ascending(last, reader.ReadString(KeyspaceBytesMax, "leader-based keyspace"), "leader-based keyspaces");
            var spans = new GroupSpan[reader.ReadCount(Limits.GroupsMax, 16, "spans of groups")];
            for (var i = 0; i < spans.Length; i++)
            {
                spans[i] = new GroupSpan(new Token(reader.ReadInt64()), new GroupId(reader.ReadUInt64()));
                Require((i == 0 || spans[i - 1].End.CompareTo(spans[i].End) < 0) && groups.ContainsKey(spans[i].Group), "spans");
            }

            keyspaces.Add(last, [.. spans]);
        }

        return new LeaderLayout(groups.ToImmutable(), keyspaces.ToImmutable());
    }

    /// <summary>Reads the next group id of a list, checking that the ids ascend.</summary>
    public static GroupId ReadGroup(ref ByteReader reader, ref GroupId? last)
    {
        var group = new GroupId(reader.ReadUInt64());
        Require(last is not { } before || before.CompareTo(group) < 0, "order");
        last = group;
        return group;
    }

    private static RaftRoster ReadRoster(ref ByteReader reader)
    {
        var head = reader.ReadByte();
        GroupRestart? restart = null;
        if (head == HasRestart)
        {
            restart = new GroupRestart(reader.ReadByte(), reader.ReadInt64(), reader.ReadInt64());
            head = reader.ReadByte();
        }

        var founders = head & ~HasMore;
        var (present, toCome) = (reader.ReadUInt64(), reader.ReadUInt64());
        var roster = new NodeId[reader.ReadCount(RaftRoster.Max, 16, "seats")];
        for (var i = 0; i < roster.Length; i++)
        {
            roster[i] = reader.ReadNode();
        }

        Require(founders <= roster.Length && present != 0 && BitOperations.Log2(present | toCome) < roster.Length, "seats");
        var read = new RaftRoster([.. roster], founders, present, toCome) { Restart = restart };
        return (head & HasMore) == 0 ? read : read with { Past = reader.ReadUInt64(), Parent = ReadPart(ref reader) };
    }

    private static bool HasMoreOf(RaftRoster roster) => roster.Past != 0 || roster.Parent is not null;

    private static GroupPart? ReadPart(ref ByteReader reader)
    {
        var (group, since, begun) = (new GroupId(reader.ReadUInt64()), new Epoch(reader.ReadInt64()), new Epoch(reader.ReadInt64()));
        return since == Epoch.Zero ? null : new GroupPart(group, since, begun == Epoch.Zero ? null : begun);
    }

    private static void Require(bool isSo, string what)
    {
        if (!isSo)
        {
            throw new MalformedDataException($"layout of leader-based keyspaces: {what} that cannot be");
        }
    }
}
