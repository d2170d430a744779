using System.Buffers.Binary;
using Coterie.Model.Formats;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>
/// What stands before a write that a coordinator may ask several leaders for, one after the other, and that is done once: by its id a leader finds it in its log.
/// Format: docs/formats.md.
/// </summary>
/// <param name="Id">Of the write, the same each time.</param>
/// <param name="Span">From when it was first asked of a member that may have done it, or else from now, until nobody waits any more.</param>
/// <param name="IsAskedAgain">Who was asked before may have done it.</param>
public readonly record struct AskedWrite(Guid Id, TimeSpan Span, bool IsAskedAgain)
{
    public const int Bytes = 16 + sizeof(int) + 1;

    /// <param name="destination">Of <see cref="Bytes"/>.</param>
    public void Write(Span<byte> destination)
    {
        Id.TryWriteBytes(destination, bigEndian: true, out _);
        BinaryPrimitives.WriteInt32BigEndian(destination[16..], (int)Span.TotalMilliseconds);
        destination[20] = IsAskedAgain ? (byte)1 : (byte)0;
    }

    /// <exception cref="MalformedDataException">Too short, or no such thing.</exception>
    public static AskedWrite Read(ref ByteReader reader)
    {
        var id = new Guid(reader.ReadBytes(16), bigEndian: true);
        var milliseconds = reader.ReadUInt32();
        var again = reader.ReadByte();
        return milliseconds <= int.MaxValue && again <= 1
            ? new AskedWrite(id, TimeSpan.FromMilliseconds(milliseconds), again == 1)
            : throw new MalformedDataException("the head of a write that is asked for more than once");
    }
}
