using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata;

/// <summary>
/// Encodes members' names and machines. They come last in a record and are left out if there are none, so records without them keep the
/// bytes of earlier format levels.
/// </summary>
public static class MemberNameCodec
{
    private const int HostBytesMax = 253;
    private const byte NameFlag = 1;
    private const byte MachineFlag = 2;

    public static void WriteTrailingName(this IBufferWriter<byte> writer, MemberName? name)
    {
        if (name is not null)
        {
            writer.WriteString(name.Host);
            writer.WriteUInt16((ushort)name.Port);
        }
    }

    /// <exception cref="MalformedDataException">The remaining bytes do not begin with a name.</exception>
    public static MemberName? ReadTrailingName(this ref ByteReader reader) => reader.Remaining == 0 ? null : ReadName(ref reader);

    /// <summary>Writes each node's name, machine and epoch of replacement, unless no node has any.</summary>
    internal static void WriteAll(IBufferWriter<byte> writer, ImmutableArray<NodeInfo> nodes)
    {
        if (!nodes.Any(HasTrailer))
        {
            return;
        }

        foreach (var node in nodes)
        {
            writer.WriteInt64(node.ReplacedAt.Value);
            writer.WriteByte((byte)((node.Name is null ? 0 : NameFlag) | (node.JoinedBeside ? MachineFlag : 0)));
            writer.WriteTrailingName(node.Name);
            if (node.JoinedBeside)
            {
                writer.WriteNode(node.Machine);
            }
        }
    }

    /// <summary>Completes the nodes with what <see cref="WriteAll"/> wrote for them.</summary>
    internal static ImmutableArray<NodeInfo> ReadAll(ref ByteReader reader, ImmutableArray<NodeInfo> nodes)
    {
        if (reader.Remaining == 0)
        {
            return nodes;
        }

        var named = new List<NodeInfo>();
        foreach (var node in nodes)
        {
            var replacedAt = new Epoch(reader.ReadInt64());
            var flags = reader.ReadByte();
            if (flags > (NameFlag | MachineFlag))
            {
                throw new MalformedDataException($"member names: flags {flags} are not known");
            }

            var name = (flags & NameFlag) == 0 ? null : ReadName(ref reader);
            var machine = (flags & MachineFlag) == 0 ? node.Id : ReadMachine(ref reader, node);
            named.Add(node with { ReplacedAt = replacedAt, Name = name, Machine = machine });
        }

        return named.Exists(HasTrailer) ? [.. named] : throw new MalformedDataException("member names: an empty list is not written");
    }

    /// <summary>Reads the machine id of a node that has joined on another member's machine.</summary>
    internal static NodeId ReadMachine(ref ByteReader reader, NodeInfo node) =>
        reader.ReadNode() is var machine && machine != default && machine != node.Id
            ? machine
            : throw new MalformedDataException("a member's machine: its own id is not written");

    private static bool HasTrailer(NodeInfo node) => node.Name is not null || node.ReplacedAt != Epoch.Zero || node.JoinedBeside;

    private static MemberName ReadName(ref ByteReader reader)
    {
        var host = reader.ReadString(HostBytesMax, "member name");
        return host.Length > 0 && host.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '-' or '_' or '.')
            ? new MemberName(host, reader.ReadUInt16())
            : throw new MalformedDataException("member name: not a host name in lower case");
    }
}
