using System.Net;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>
/// Writes TOPOLOGY_CHANGE and STATUS_CHANGE events (native protocol v4 §4.2.6). The only topology changes sent are NEW_NODE and
/// REMOVED_NODE, because the C# driver treats any other as a removal.
/// </summary>
internal static class NodeEventMessage
{
    public static void WriteNewNode(FrameWriter frame, IPEndPoint node) => Write(frame, "TOPOLOGY_CHANGE", "NEW_NODE", node);

    public static void WriteRemovedNode(FrameWriter frame, IPEndPoint node) => Write(frame, "TOPOLOGY_CHANGE", "REMOVED_NODE", node);

    public static void WriteStatus(FrameWriter frame, bool isUp, IPEndPoint node) => Write(frame, "STATUS_CHANGE", isUp ? "UP" : "DOWN", node);

    private static void Write(FrameWriter frame, string type, string change, IPEndPoint node)
    {
        frame.WriteString(type);
        frame.WriteString(change);
        frame.WriteInet(node);
    }
}
