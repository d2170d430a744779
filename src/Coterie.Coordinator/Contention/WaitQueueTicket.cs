using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Contention;

/// <summary>Identifies one request's entry in a wait queue.</summary>
/// <param name="Queue">The queue's id: a hash of the partition or rows that the writes contend for.</param>
/// <param name="Number">A number that is unique among the sender's requests.</param>
internal readonly record struct WaitQueueTicket(ulong Queue, long Number) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt64(Queue);
        destination.WriteInt64(Number);
    }

    /// <exception cref="MalformedDataException">The bytes are not an encoded ticket.</exception>
    public static WaitQueueTicket Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var ticket = new WaitQueueTicket(reader.ReadUInt64(), reader.ReadInt64());
        reader.ExpectEnd("a place in a line");
        return ticket;
    }
}
