using System.Buffers;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// The value that Paxos decides for an epoch: a change and a random id. The id lets the proposer recognize its entry when another node
/// completes the decision; otherwise it would propose the change again.
/// </summary>
internal readonly record struct LogEntry(Guid Id, MetadataChange Change) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteGuid(Id);
        destination.Write(MetadataCodec.Encode(Change));
    }

    /// <exception cref="MalformedDataException">There are too few bytes.</exception>
    public static Guid IdOf(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        return reader.ReadGuid();
    }

    /// <exception cref="MalformedDataException">The bytes were not produced by <see cref="Write"/>.</exception>
    public static LogEntry Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var id = reader.ReadGuid();
        return new LogEntry(id, MetadataCodec.DecodeChange(source[^reader.Remaining..]));
    }
}
