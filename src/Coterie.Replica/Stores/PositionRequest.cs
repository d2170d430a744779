using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Replica.Stores;

/// <summary>Asks a member what it remembers of the sender's store, and optionally to remember a new position.</summary>
/// <param name="Position">The position to record; none to only ask.</param>
/// <param name="CheckedStart">
/// The id of the start that the witness remembers, which the sender has checked against its own history. The witness records the new
/// position only if it remembers this start or none.
/// </param>
/// <param name="FoundOldBy">The witness that showed the sender's store to be old; the default id if there is none.</param>
internal readonly record struct PositionRequest(StorePosition Position, long CheckedStart, NodeId FoundOldBy) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        Position.Write(destination);
        destination.WriteInt64(CheckedStart);
        destination.WriteNode(FoundOldBy);
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static PositionRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var request = new PositionRequest(StorePosition.Read(ref reader), reader.ReadInt64(), reader.ReadNode());
        reader.ExpectEnd("the request for a store's position");
        return request;
    }
}
