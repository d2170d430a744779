using System.Text;
using Coterie.Clients.Cql;

namespace Coterie.Protocol;

/// <summary>Writes the requests that have no parameters (native protocol v4 §4.1). <see cref="RequestParameters"/> writes the others.</summary>
public static class RequestFrames
{
    public static void WriteStartup(FrameWriter frame, bool compresses = false)
    {
        string[] options = ["CQL_VERSION", "3.0.0", "DRIVER_NAME", "coterie", .. compresses ? ["COMPRESSION", Lz4Body.Name] : Array.Empty<string>()];
        frame.BeginFrame(FrameFlags.None);
        frame.WriteShort(options.Length / 2);
        Array.ForEach(options, frame.WriteString);
        frame.EndRequest(Opcode.Startup);
    }

    public static void WriteLogin(FrameWriter frame, CqlCredentials credentials) => Write(frame, Opcode.AuthResponse, credentials.Token.Span);

    public static void WritePrepare(FrameWriter frame, string statement) => Write(frame, Opcode.Prepare, Encoding.UTF8.GetBytes(statement));

    public static void WriteOptions(FrameWriter frame)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.EndRequest(Opcode.Options);
    }

    public static void WriteRegister(FrameWriter frame)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.WriteStringList(["TOPOLOGY_CHANGE", "STATUS_CHANGE", "SCHEMA_CHANGE"]);
        frame.EndRequest(Opcode.Register);
    }

    private static void Write(FrameWriter frame, Opcode opcode, ReadOnlySpan<byte> bytes)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.WriteBytes(bytes);
        frame.EndRequest(opcode);
    }
}
