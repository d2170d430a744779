using System.Buffers.Binary;

namespace Coterie.Protocol;

/// <summary>
/// The nine bytes before every body (native protocol v4 §2): version, flags, stream (2, signed), opcode, length of the body (4).
/// The layout is the same in v5, which calls such a frame an envelope.
/// </summary>
public readonly record struct FrameHeader(byte Version, FrameFlags Flags, short Stream, Opcode Opcode, int Length)
{
    public const int Size = 9;

    /// <summary>Returns the opcode of the frame that starts with these bytes.</summary>
    public static Opcode OpcodeOf(ReadOnlySpan<byte> frame) => (Opcode)frame[4];

    /// <summary>The stream id of events, which the server sends without a request.</summary>
    public const short EventStream = -1;

    public bool IsResponse => (Version & ProtocolVersions.ResponseBit) != 0;

    public static FrameHeader Read(ReadOnlySpan<byte> source) => new(
        source[0],
        (FrameFlags)source[1],
        BinaryPrimitives.ReadInt16BigEndian(source[2..]),
        (Opcode)source[4],
        BinaryPrimitives.ReadInt32BigEndian(source[5..]));

    public void Write(Span<byte> destination)
    {
        destination[0] = Version;
        destination[1] = (byte)Flags;
        BinaryPrimitives.WriteInt16BigEndian(destination[2..], Stream);
        destination[4] = (byte)Opcode;
        BinaryPrimitives.WriteInt32BigEndian(destination[5..], Length);
    }
}
