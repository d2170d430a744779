using System.Buffers;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Metadata;

/// <summary>The metadata at one epoch, which shortens log replay. Since format level 1. Format: <c>docs/formats.md</c>.</summary>
/// <param name="FirstKept">The oldest log entry that is still stored beside the snapshot.</param>
internal readonly record struct MetadataSnapshot(Epoch FirstKept, ClusterMetadata Metadata) : IWritable
{
    public const string Key = "snapshot";
    private const byte Version = 1;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(Version);
        destination.WriteInt64(FirstKept.Value);
        destination.Write(MetadataCodec.Encode(Metadata));
    }

    /// <exception cref="MalformedDataException">The bytes were not produced by <see cref="Write"/>.</exception>
    public static MetadataSnapshot Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var version = reader.ReadByte();
        if (version != Version)
        {
            throw new MalformedDataException($"metadata snapshot: version {version} is not known");
        }

        var firstKept = new Epoch(reader.ReadInt64());
        var metadata = MetadataCodec.DecodeMetadata(source[^reader.Remaining..]);
        return firstKept.Value > 0 && firstKept <= metadata.Epoch.Next
            ? new MetadataSnapshot(firstKept, metadata)
            : throw new MalformedDataException($"metadata snapshot: first entry {firstKept} of epoch {metadata.Epoch}");
    }
}
