using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Pooling;

namespace Coterie.Model.Wire;

/// <summary>Appends the fields that <see cref="ByteReader"/> reads.</summary>
public static class ByteWriting
{
    /// <summary>Serializes the value to a new array, for callers that have no buffer.</summary>
    public static byte[] ToBytes<T>(this T value)
        where T : IWritable
    {
        var destination = new PooledBuffer();
        value.Write(destination);
        var bytes = destination.Span.ToArray();
        destination.Release();
        return bytes;
    }

    public static void WriteByte(this IBufferWriter<byte> destination, byte value)
    {
        destination.Room(1)[0] = value;
        destination.Wrote(1);
    }

    public static void WriteUInt16(this IBufferWriter<byte> destination, ushort value)
    {
        BinaryPrimitives.WriteUInt16BigEndian(destination.Room(2), value);
        destination.Wrote(2);
    }

    public static void WriteUInt32(this IBufferWriter<byte> destination, uint value)
    {
        BinaryPrimitives.WriteUInt32BigEndian(destination.Room(4), value);
        destination.Wrote(4);
    }

    /// <summary>Writes a node id: 16 bytes, big endian.</summary>
    public static void WriteNode(this IBufferWriter<byte> destination, Ids.NodeId node)
    {
        node.Value.TryWriteBytes(destination.Room(16), bigEndian: true, out _);
        destination.Wrote(16);
    }

    public static void WriteInt64(this IBufferWriter<byte> destination, long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(destination.Room(8), value);
        destination.Wrote(8);
    }

    public static void WriteUInt64(this IBufferWriter<byte> destination, ulong value) => destination.WriteInt64((long)value);

    public static void WriteUInt128(this IBufferWriter<byte> destination, UInt128 value)
    {
        BinaryPrimitives.WriteUInt128BigEndian(destination.Room(16), value);
        destination.Wrote(16);
    }

    public static void WriteVariable(this IBufferWriter<byte> destination, uint value)
    {
        var span = destination.Room(5);
        var length = 0;
        while (value >= 0x80)
        {
            span[length++] = (byte)(value | 0x80);
            value >>= 7;
        }

        span[length++] = (byte)value;
        destination.Wrote(length);
    }

    /// <summary>Writes a varint length, then the bytes.</summary>
    public static void WriteBlock(this IBufferWriter<byte> destination, ReadOnlySpan<byte> bytes)
    {
        destination.WriteVariable((uint)bytes.Length);
        destination.Write(bytes);
    }
}
