using System.Buffers;
using System.Net;
using System.Text;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata;

/// <summary>
/// Reads and writes the field types of the metadata: length-prefixed text and bytes, addresses and lists. Lengths and counts are checked
/// against the remaining input before allocating. Only the canonical form is accepted, so equal values have equal bytes.
/// </summary>
/// <remarks>On invalid input, the read methods throw only <see cref="MalformedDataException"/>.</remarks>
public static class MetadataFields
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static bool ReadBoolean(this ref ByteReader reader, string what) => reader.ReadByte() switch
    {
        0 => false,
        1 => true,
        var other => throw new MalformedDataException($"{what}: {other} is not a boolean"),
    };

    public static int ReadInt32(this ref ByteReader reader) => unchecked((int)reader.ReadUInt32());

    /// <summary>Writes a time as Unix milliseconds or, if it has a fraction of a millisecond (format level 9 on), as negated microseconds.</summary>
    public static void WriteFineTime(this IBufferWriter<byte> writer, DateTimeOffset time) =>
        writer.WriteInt64(time.Microseconds() % 1_000 == 0 ? time.ToUnixTimeMilliseconds() : -time.Microseconds());

    public static DateTimeOffset ReadFineTime(this ref ByteReader reader)
    {
        var ahead = reader;
        return ahead.ReadInt64() is < 0 and var negated && negated % 1_000 != 0 && negated >= -DateTimeOffset.MaxValue.Microseconds()
            ? DateTimeOffset.UnixEpoch.AddTicks(-reader.ReadInt64() * TimeSpan.TicksPerMicrosecond)
            : reader.ReadTime();
    }

    /// <summary>Reads a time in whole Unix milliseconds.</summary>
    public static DateTimeOffset ReadTime(this ref ByteReader reader)
    {
        var milliseconds = reader.ReadInt64();
        return milliseconds >= 0 && milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds)
            : throw new MalformedDataException($"{milliseconds} is no time");
    }

    public static Guid ReadGuid(this ref ByteReader reader) => new(reader.ReadBytes(16), bigEndian: true);

    /// <summary>Reads bytes with a 4-byte length prefix. The returned span points into the source.</summary>
    public static ReadOnlySpan<byte> ReadCounted(this ref ByteReader reader, int most, string what)
    {
        var length = reader.ReadInt32();
        return length >= 0 && length <= most
            ? reader.ReadBytes(length)
            : throw new MalformedDataException($"{what}: a length of {length} is not within 0 and {most}");
    }

    public static string ReadString(this ref ByteReader reader, int mostBytes, string what)
    {
        var bytes = reader.ReadCounted(mostBytes, what);
        try
        {
            return StrictUtf8.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            throw new MalformedDataException($"{what}: not UTF-8");
        }
    }

    /// <summary>Reads an element count, checking that <paramref name="leastBytesEach"/> bytes remain per element.</summary>
    public static int ReadCount(this ref ByteReader reader, int most, int leastBytesEach, string what)
    {
        var count = reader.ReadInt32();
        return count >= 0 && count <= most && (long)count * leastBytesEach <= reader.Remaining
            ? count
            : throw new MalformedDataException($"{what}: a count of {count} is not within 0 and {most}, or more than the bytes can hold");
    }

    public static IPEndPoint ReadEndPoint(this ref ByteReader reader, string what)
    {
        var length = reader.ReadByte();
        if (length is not (4 or 16))
        {
            throw new MalformedDataException($"{what}: an address of {length} bytes");
        }

        var address = new IPAddress(reader.ReadBytes(length));
        return new IPEndPoint(address, reader.ReadUInt16());
    }

    public static void WriteBoolean(this IBufferWriter<byte> destination, bool value) => destination.WriteByte(value ? (byte)1 : (byte)0);

    public static void WriteInt32(this IBufferWriter<byte> destination, int value) => destination.WriteUInt32(unchecked((uint)value));

    public static void WriteGuid(this IBufferWriter<byte> destination, Guid value)
    {
        Check.That(value.TryWriteBytes(destination.GetSpan(16), bigEndian: true, out _));
        destination.Advance(16);
    }

    public static void WriteCounted(this IBufferWriter<byte> destination, ReadOnlySpan<byte> value)
    {
        destination.WriteInt32(value.Length);
        destination.Write(value);
    }

    public static void WriteString(this IBufferWriter<byte> destination, string value)
    {
        var length = System.Text.Encoding.UTF8.GetByteCount(value);
        destination.WriteInt32(length);
        destination.Advance(System.Text.Encoding.UTF8.GetBytes(value, destination.GetSpan(length)));
    }

    /// <summary>Writes the address length (4 or 16), the address and the port.</summary>
    public static void WriteEndPoint(this IBufferWriter<byte> destination, IPEndPoint value)
    {
        var address = value.Address.GetAddressBytes();
        destination.WriteByte((byte)address.Length);
        destination.Write(address);
        destination.WriteUInt16((ushort)value.Port);
    }
}
