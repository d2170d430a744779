namespace Coterie.Protocol;

/// <summary>Flags of a frame (native protocol v4 §2.2).</summary>
[Flags]
public enum FrameFlags : byte
{
    None = 0,
    Compressed = 0x01,

    /// <summary>In a request, asks for a trace. In a response, the body starts with the trace's id in <c>system_traces</c>.</summary>
    Tracing = 0x02,
    CustomPayload = 0x04,
    Warning = 0x08,
    Beta = 0x10,
}
