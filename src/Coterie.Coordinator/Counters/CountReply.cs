using System.Buffers.Binary;

namespace Coterie.Coordinator.Counters;

/// <summary>A replica's reply to a counter update: the result (1 byte), then required, answered and failed (2 bytes each).</summary>
internal static class CountReply
{
    public const int Bytes = 1 + (3 * sizeof(ushort));

    /// <summary>A flag in the byte of the result, since format level 10.</summary>
    private const int FloorAhead = 0x80;

    public static void Write(in RequestOutcome outcome, Span<byte> destination)
    {
        destination[0] = (byte)((int)outcome.Result | (outcome.IsFloorAhead ? FloorAhead : 0));
        BinaryPrimitives.WriteUInt16BigEndian(destination[1..], (ushort)outcome.Required);
        BinaryPrimitives.WriteUInt16BigEndian(destination[3..], (ushort)outcome.Answered);
        BinaryPrimitives.WriteUInt16BigEndian(destination[5..], (ushort)outcome.Failed);
    }

    /// <exception cref="MalformedDataException">The bytes are not a counter reply.</exception>
    public static RequestOutcome Read(ReadOnlySpan<byte> body) =>
        body.Length == Bytes && (body[0] & ~FloorAhead) <= (byte)RequestResult.Overloaded
        ? new RequestOutcome(
            (RequestResult)(body[0] & ~FloorAhead),
            BinaryPrimitives.ReadUInt16BigEndian(body[1..]),
            BinaryPrimitives.ReadUInt16BigEndian(body[3..]),
            BinaryPrimitives.ReadUInt16BigEndian(body[5..]),
            DataPresent: false)
        {
            IsFloorAhead = (body[0] & FloorAhead) != 0,
        }
        : throw new MalformedDataException($"a reply of {body.Length} bytes from a replica that counts");
}
