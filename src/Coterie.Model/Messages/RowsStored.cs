using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>A replica's answer to a page of copied or restored rows.</summary>
/// <param name="WantedBytes">The size of the next page, if the replica can ingest it as a file; 0 if it wants small pages.</param>
public readonly record struct RowsStored(int WantedBytes) : IWritable
{
    /// <summary>The largest page size that a replica can ask for. Two such pages fit in a connection's queue.</summary>
    public const int WantedBytesMax = 12 * 1024 * 1024;

    /// <summary>
    /// Decodes the answer. An empty body, which versions before 0.11.0 send, asks for small pages. Those versions also ignore
    /// the body when they receive it.
    /// </summary>
    /// <exception cref="MalformedDataException">The body is too short.</exception>
    public static RowsStored Read(ReadOnlySpan<byte> body) =>
        body.IsEmpty ? default : new((int)Math.Min(new ByteReader(body).ReadUInt32(), WantedBytesMax));

    public void Write(IBufferWriter<byte> destination)
    {
        if (WantedBytes > 0)
        {
            destination.WriteUInt32((uint)WantedBytes);
        }
    }
}
