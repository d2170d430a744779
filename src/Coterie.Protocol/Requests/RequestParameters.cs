using System.Text;
using Coterie.Model.Consistency;

namespace Coterie.Protocol;

/// <summary>The parameters of a QUERY, EXECUTE or BATCH (native protocol v4 §4.1.4 to §4.1.7), which write its frame.</summary>
public readonly record struct RequestParameters(ConsistencyLevel Level)
{
    public const byte LoggedBatch = 0;
    public const byte UnloggedBatch = 1;
    public const byte CounterBatch = 2;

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

    /// <summary>Null to omit the field, which means SERIAL.</summary>
    public ConsistencyLevel? SerialLevel { get; init; }

    /// <summary>0 for no paging.</summary>
    public int PageSize { get; init; }

    public ReadOnlyMemory<byte>? PagingState { get; init; }

    /// <summary>The client-side write timestamp, in microseconds.</summary>
    public long? Timestamp { get; init; }

    public bool SkipsMetadata { get; init; }

    public bool IsTraced { get; init; }

    public PayloadRequest Payload { get; init; }

    /// <summary>Writes a whole QUERY without values.</summary>
    public void WriteQuery(FrameWriter frame, string statement)
    {
        Begin(frame);
        frame.WriteBytes(Encoding.UTF8.GetBytes(statement));
        WriteFlags(frame, 0);
        End(frame, Opcode.Query);
    }

    /// <summary>The caller then writes the number of values and each [value], and calls <see cref="EndExecute"/>.</summary>
    public void BeginExecute(FrameWriter frame, ReadOnlySpan<byte> id)
    {
        Begin(frame);
        frame.WriteShortBytes(id);
        WriteFlags(frame, Flag.Values | (SkipsMetadata ? Flag.SkipMetadata : 0));
    }

    public void EndExecute(FrameWriter frame) => End(frame, Opcode.Execute);

    /// <summary>The caller then writes each statement, and calls <see cref="EndBatch"/>. A batch cannot be paged.</summary>
    public void BeginBatch(FrameWriter frame, byte kind, int statements)
    {
        Begin(frame);
        frame.WriteByte(kind);
        frame.WriteShort(statements);
    }

    public void EndBatch(FrameWriter frame)
    {
        WriteFlags(frame, 0);
        End(frame, Opcode.Batch);
    }

    private void Begin(FrameWriter frame) => Payload.BeginFrame(frame, IsTraced ? FrameFlags.Tracing : FrameFlags.None);

    private void WriteFlags(FrameWriter frame, Flag flags)
    {
        frame.WriteShort((int)Level);
        frame.WriteByte((byte)(flags | (PageSize > 0 ? Flag.PageSize : 0) | (PagingState is null ? 0 : Flag.PagingState)
            | (SerialLevel is null ? 0 : Flag.SerialConsistency) | (Timestamp is null ? 0 : Flag.DefaultTimestamp)));
    }

    private void End(FrameWriter frame, Opcode opcode)
    {
        if (PageSize > 0)
        {
            frame.WriteInt(PageSize);
        }

        if (PagingState is { } state)
        {
            frame.WriteBytes(state.Span);
        }

        if (SerialLevel is { } serial)
        {
            frame.WriteShort((int)serial);
        }

        if (Timestamp is { } timestamp)
        {
            frame.WriteLong(timestamp);
        }

        frame.EndRequest(opcode);
    }
}
