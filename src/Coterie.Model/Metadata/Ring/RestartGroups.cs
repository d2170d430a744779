using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata.Ring;

/// <summary>
/// Restarts Raft groups that have lost their majority, each from one member's copy, and fences off the lost stores. See
/// docs/decisions/0044-lost-majorities.md.
/// </summary>
/// <param name="Surveyed">The epoch at which the members were asked for their state. The entry is refused unless it is the next.</param>
/// <param name="Stores">For each emptied member, the epoch that recorded its loss. It becomes <see cref="NodeInfo.ReplacedAt"/>.</param>
public sealed record RestartGroups(Epoch Surveyed, ImmutableArray<GroupSource> Sources, ImmutableArray<(NodeId Node, Epoch Since)> Stores)
    : MembershipChange
{
    public static FormatLevel Level { get; } = new(10);

    public override FormatLevel LeastLevel => Level;

    internal static RestartGroups Read(ref ByteReader reader)
    {
        var surveyed = new Epoch(reader.ReadInt64());
        var sources = new GroupSource[reader.ReadCount(Limits.GroupsMax, 41, "groups to restart")];
        for (var i = 0; i < sources.Length; i++)
        {
            var (group, node) = (new GroupId(reader.ReadUInt64()), reader.ReadNode());
            sources[i] = new GroupSource(group, node, reader.ReadInt64(), reader.ReadInt64(), reader.ReadBoolean("has a copy"));
        }

        var stores = new (NodeId, Epoch)[reader.ReadCount(Limits.NodesMax, 24, "emptied members")];
        for (var i = 0; i < stores.Length; i++)
        {
            stores[i] = (reader.ReadNode(), new Epoch(reader.ReadInt64()));
        }

        return new RestartGroups(surveyed, [.. sources], [.. stores]);
    }

    internal void Write(IBufferWriter<byte> writer)
    {
        writer.WriteInt64(Surveyed.Value);
        writer.WriteInt32(Sources.Length);
        foreach (var source in Sources)
        {
            writer.WriteUInt64(source.Group.Value);
            writer.WriteNode(source.Node);
            writer.WriteInt64(source.Incarnation);
            writer.WriteInt64(source.Term);
            writer.WriteBoolean(source.HasCopy);
        }

        writer.WriteInt32(Stores.Length);
        foreach (var (node, since) in Stores)
        {
            writer.WriteNode(node);
            writer.WriteInt64(since.Value);
        }
    }
}

/// <summary>The node from which a Raft group restarts.</summary>
/// <param name="HasCopy">False if no member has a complete copy, so that the group restarts empty.</param>
public readonly record struct GroupSource(GroupId Group, NodeId Node, long Incarnation, long Term, bool HasCopy);

/// <summary>Tells one member to make itself its group's only voter.</summary>
/// <param name="Incarnation">The node's incarnation when it was chosen. If the node has lost writes since then, this order is void.</param>
/// <param name="Term">The term of the forced entry, which is above every earlier term of the group.</param>
public readonly record struct GroupRestart(int MemberId, long Incarnation, long Term);
