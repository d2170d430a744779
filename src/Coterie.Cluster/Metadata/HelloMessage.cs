using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Metadata;

/// <summary>A Hello request or reply, which identifies a node before there is metadata. Format: <c>docs/formats.md</c>.</summary>
/// <param name="Node">The sender, without tokens; bootstrap assigns them.</param>
/// <param name="ClusterId">None if the sender's cluster is not bootstrapped yet.</param>
/// <param name="InitialList">An order-sensitive hash of the initial list.</param>
/// <param name="KnowsReceiver">In a reply: whether the receiver is a member of the sender's cluster.</param>
/// <param name="MemberThere">In a reply: the member with the receiver's name or peer address; null if there is none.</param>
/// <param name="HasBeenMember">Whether the sender was a cluster member and has lost its store.</param>
internal sealed record HelloMessage(
    NodeInfo Node, ClusterId ClusterId, string ClusterName, Guid InitialList, bool KnowsReceiver, NodeId? MemberThere = null, bool HasBeenMember = false) : IWritable
{
    private const byte Version = 3;
    private const byte VersionWithLevel = 4;
    private const int NameBytesMax = 65_536;

    /// <summary>In a reply: whether the sender's cluster has a member with the receiver's id, name or address.</summary>
    public bool HasPlaceForReceiver => KnowsReceiver || MemberThere is not null;

    /// <summary>In a reply: a format level that the cluster has reached. Zero below level 13.</summary>
    public FormatLevel Level { get; init; }

    public void Write(IBufferWriter<byte> destination)
    {
        var hasLevel = Level != FormatLevel.Zero;
        destination.WriteByte(hasLevel ? VersionWithLevel : Version);
        if (hasLevel)
        {
            destination.WriteUInt16(Level.Number);
        }

        MetadataCodec.WriteNode(destination, Node);
        destination.WriteGuid(ClusterId.Value);
        destination.WriteString(ClusterName);
        destination.WriteGuid(InitialList);
        destination.WriteBoolean(KnowsReceiver);
        destination.WriteGuid(MemberThere?.Value ?? Guid.Empty);
        destination.WriteBoolean(HasBeenMember);
        destination.WriteTrailingName(Node.Name);
    }

    /// <exception cref="MalformedDataException">The bytes were not produced by <see cref="Write"/>.</exception>
    public static HelloMessage Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var version = reader.ReadByte();
        if (version is not (Version or VersionWithLevel))
        {
            throw new MalformedDataException($"hello: version {version} is not known");
        }

        var level = version == VersionWithLevel ? new FormatLevel(reader.ReadUInt16()) : FormatLevel.Zero;
        var node = MetadataCodec.ReadNode(ref reader);
        var clusterId = new ClusterId(reader.ReadGuid());
        var clusterName = reader.ReadString(NameBytesMax, "cluster name");
        var initialList = reader.ReadGuid();
        var knowsReceiver = reader.ReadBoolean("knows receiver");
        var member = reader.ReadGuid();
        var hasBeenMember = reader.ReadBoolean("has been a member");
        node = node with { Name = reader.ReadTrailingName() };
        reader.ExpectEnd("hello");
        return new HelloMessage(
            node, clusterId, clusterName, initialList, knowsReceiver, member == Guid.Empty ? null : new NodeId(member), hasBeenMember)
        {
            Level = level,
        };
    }
}
