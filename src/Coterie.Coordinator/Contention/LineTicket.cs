using System.Buffers;
using Coterie.Model;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Contention;

/// <summary>Names one request's place in a line.</summary>
/// <param name="Line">A hash of what the rivals compete for.</param>
/// <param name="Number">Different for each request of its sender.</param>
internal readonly record struct LineTicket(ulong Line, long Number) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt64(Line);
        destination.WriteInt64(Number);
    }

    /// <exception cref="MalformedDataException">Not what <see cref="Write"/> wrote.</exception>
    public static LineTicket Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var ticket = new LineTicket(reader.ReadUInt64(), reader.ReadInt64());
        reader.ExpectEnd("a place in a line");
        return ticket;
    }
}
