using System.Buffers;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>
/// A replica's answer to the question whether its table has the writes of some pending rows. The question is a <see cref="FeedOffer"/>.
/// Format: docs/formats.md.
/// </summary>
/// <param name="Bounds">
/// A time for each pending row. The replica's table has the row's write if the write was created before that time.
/// </param>
public sealed record FeedCheckReply(IReadOnlyList<CreationTime> Bounds) : IWritable
{
    /// <summary>The bound for a write that the replica has applied.</summary>
    public static CreationTime Applied { get; } = new(long.MaxValue);

    /// <param name="rows">How many rows the question had.</param>
    /// <exception cref="MalformedDataException">The bytes are not an answer for that many rows.</exception>
    public static FeedCheckReply Read(ReadOnlySpan<byte> source, int rows)
    {
        var reader = new ByteReader(source);
        var bounds = new CreationTime[rows];
        for (var i = 0; i < rows; i++)
        {
            bounds[i] = new CreationTime(reader.ReadInt64());
        }

        reader.ExpectEnd("the bounds of pending rows");
        return new FeedCheckReply(bounds);
    }

    public void Write(IBufferWriter<byte> destination)
    {
        foreach (var bound in Bounds)
        {
            destination.WriteInt64(bound.Milliseconds);
        }
    }
}
