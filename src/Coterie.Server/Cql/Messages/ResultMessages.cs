using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>Writes the two simplest RESULT messages, Void and SetKeyspace.</summary>
internal static class ResultMessages
{
    public static void WriteVoid(FrameWriter frame) => frame.WriteInt((int)ResultKind.Void);

    public static void WriteSetKeyspace(FrameWriter frame, string keyspace)
    {
        frame.WriteInt((int)ResultKind.SetKeyspace);
        frame.WriteString(keyspace);
    }
}
