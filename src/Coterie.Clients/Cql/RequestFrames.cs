using System.Buffers.Binary;
using System.Text;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Clients.Cql;

/// <summary>Writes the requests of the shell and the load generator (native protocol v4 §4.1), using the server's frame codec.</summary>
/// <remarks>The codec marks every frame as a response, so the sender must put the request version in the first byte.</remarks>
internal static class RequestFrames
{
    private const byte Unlogged = 1;

    [Flags]
    private enum Flag : byte
    {
        Values = 0x01,
        SkipMetadata = 0x02,
        PageSize = 0x04,
        PagingState = 0x08,
        SerialConsistency = 0x10,
        DefaultTimestamp = 0x20,
    }

    public static void WriteStartup(FrameWriter frame, short stream)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.WriteShort(2);
        frame.WriteString("CQL_VERSION");
        frame.WriteString("3.0.0");
        frame.WriteString("DRIVER_NAME");
        frame.WriteString("coterie");
        frame.EndFrame(Opcode.Startup, stream);
    }

    /// <param name="serialLevel">Null to omit the field, which means SERIAL.</param>
    public static void WriteQuery(
        FrameWriter frame, short stream, string statement, ConsistencyLevel level, ConsistencyLevel? serialLevel,
        int pageSize, ReadOnlyMemory<byte>? pagingState, PayloadRequest payload = default)
    {
        BeginFrame(frame, payload);
        frame.WriteBytes(Encoding.UTF8.GetBytes(statement));
        frame.WriteShort((int)level);
        frame.WriteByte((byte)((pageSize > 0 ? Flag.PageSize : 0) | (pagingState is null ? 0 : Flag.PagingState) | (serialLevel is null ? 0 : Flag.SerialConsistency)));
        if (pageSize > 0)
        {
            frame.WriteInt(pageSize);
        }

        if (pagingState is { } state)
        {
            frame.WriteBytes(state.Span);
        }

        if (serialLevel is { } serial)
        {
            frame.WriteShort((int)serial);
        }

        frame.EndFrame(Opcode.Query, stream);
    }

    /// <summary>Begins a frame and writes the custom payload, if there is one.</summary>
    private static void BeginFrame(FrameWriter frame, PayloadRequest payload)
    {
        var keys = (payload.WantsReport ? 1 : 0) + (payload.Required > 0 ? 1 : 0);
        frame.BeginFrame(keys > 0 ? FrameFlags.CustomPayload : FrameFlags.None);
        if (keys > 0)
        {
            frame.WriteShort(keys);
        }

        if (payload.WantsReport)
        {
            frame.WriteString(PayloadRequest.ReportKey);
            frame.WriteBytes([]);
        }

        if (payload.Required > 0)
        {
            Span<byte> required = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(required, payload.Required);
            frame.WriteString(PayloadRequest.RequiredKey);
            frame.WriteBytes(required);
        }
    }

    public static void WritePrepare(FrameWriter frame, short stream, string statement)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.WriteBytes(Encoding.UTF8.GetBytes(statement));
        frame.EndFrame(Opcode.Prepare, stream);
    }

    /// <summary>Writes an EXECUTE with one or two values.</summary>
    /// <param name="second">Empty if there is only one value.</param>
    public static void WriteExecute(FrameWriter frame, short stream, ReadOnlySpan<byte> id, ConsistencyLevel level, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.WriteShortBytes(id);
        frame.WriteShort((int)level);
        frame.WriteByte((byte)(Flag.Values | Flag.SkipMetadata));
        frame.WriteShort(second.IsEmpty ? 1 : 2);
        frame.WriteBytes(first);
        if (!second.IsEmpty)
        {
            frame.WriteBytes(second);
        }

        frame.EndFrame(Opcode.Execute, stream);
    }

    /// <summary>Writes an EXECUTE with any number of values.</summary>
    /// <param name="timestamp">The client-side write timestamp, in microseconds.</param>
    public static void WriteExecute(
        FrameWriter frame, short stream, ReadOnlySpan<byte> id, ConsistencyLevel level, IReadOnlyList<ReadOnlyMemory<byte>> values, long timestamp)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.WriteShortBytes(id);
        frame.WriteShort((int)level);
        frame.WriteByte((byte)((values.Count > 0 ? Flag.Values : 0) | Flag.SkipMetadata | Flag.DefaultTimestamp));
        if (values.Count > 0)
        {
            frame.WriteShort(values.Count);
            foreach (var value in values)
            {
                frame.WriteBytes(value.Span);
            }
        }

        BinaryPrimitives.WriteInt64BigEndian(frame.GetSpan(sizeof(long)), timestamp);
        frame.Advance(sizeof(long));
        frame.EndFrame(Opcode.Execute, stream);
    }

    /// <summary>Writes an unlogged BATCH of prepared statements with serialized values: their count, then each [value].</summary>
    /// <param name="timestamp">The client-side write timestamp of all statements, in microseconds.</param>
    public static void WriteBatch(
        FrameWriter frame, short stream, IReadOnlyList<(ReadOnlyMemory<byte> Id, ReadOnlyMemory<byte> Values)> statements, ConsistencyLevel level, long timestamp)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.WriteByte(Unlogged);
        frame.WriteShort(statements.Count);
        foreach (var (id, values) in statements)
        {
            frame.WriteByte(1);
            frame.WriteShortBytes(id.Span);
            frame.Write(values.Span);
        }

        frame.WriteShort((int)level);
        frame.WriteByte((byte)Flag.DefaultTimestamp);
        BinaryPrimitives.WriteInt64BigEndian(frame.GetSpan(sizeof(long)), timestamp);
        frame.Advance(sizeof(long));
        frame.EndFrame(Opcode.Batch, stream);
    }

    /// <summary>Writes an EXECUTE with serialized values: their count, then each [value].</summary>
    /// <param name="timestamp">The client-side write timestamp, in microseconds.</param>
    public static void WriteExecute(
        FrameWriter frame, short stream, ReadOnlySpan<byte> id, ConsistencyLevel level, ReadOnlySpan<byte> values, long timestamp)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.WriteShortBytes(id);
        frame.WriteShort((int)level);
        frame.WriteByte((byte)(Flag.Values | Flag.SkipMetadata | Flag.DefaultTimestamp));
        frame.Write(values);
        BinaryPrimitives.WriteInt64BigEndian(frame.GetSpan(sizeof(long)), timestamp);
        frame.Advance(sizeof(long));
        frame.EndFrame(Opcode.Execute, stream);
    }
}
