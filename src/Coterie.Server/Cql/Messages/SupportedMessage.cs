using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>SUPPORTED (native protocol v4 §4.2.4): a [string multimap]. Python's driver fails without COMPRESSION.</summary>
internal static class SupportedMessage
{
    public const string CqlVersion = "3.4.6";

    public static void Write(FrameWriter frame)
    {
        frame.WriteShort(3);
        Write(frame, "COMPRESSION", [Lz4Body.Name]);
        Write(frame, "CQL_VERSION", [CqlVersion]);
        Write(frame, "PROTOCOL_VERSIONS", ProtocolVersions.Names());
    }

    private static void Write(FrameWriter frame, string key, string[] values)
    {
        frame.WriteString(key);
        frame.WriteStringList(values);
    }
}
