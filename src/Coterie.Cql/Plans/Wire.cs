using System.Buffers;
using System.Buffers.Binary;

namespace Coterie.Cql.Plans;

/// <summary>Writes the native protocol's [bytes] (v4 §3): a length, −1 for null, followed by the bytes.</summary>
internal static class Wire
{
    public static void WriteInt32(IBufferWriter<byte> destination, int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(destination.GetSpan(sizeof(int)), value);
        destination.Advance(sizeof(int));
    }

    public static void WriteNull(IBufferWriter<byte> destination) => WriteInt32(destination, -1);

    public static void WriteBytes(IBufferWriter<byte> destination, ReadOnlySpan<byte> bytes)
    {
        WriteInt32(destination, bytes.Length);
        destination.Write(bytes);
    }

    /// <summary>Writes a CQL bigint with its length prefix.</summary>
    public static void WriteBigInt(IBufferWriter<byte> destination, long value)
    {
        WriteInt32(destination, sizeof(long));
        BinaryPrimitives.WriteInt64BigEndian(destination.GetSpan(sizeof(long)), value);
        destination.Advance(sizeof(long));
    }

    /// <summary>Writes a CQL int with its length prefix.</summary>
    public static void WriteInt(IBufferWriter<byte> destination, int value)
    {
        WriteInt32(destination, sizeof(int));
        WriteInt32(destination, value);
    }
}
