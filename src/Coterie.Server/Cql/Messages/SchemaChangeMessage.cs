using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>A schema change, sent both as the result of its statement and as an event to registered clients.</summary>
/// <param name="Change">CREATED, UPDATED or DROPPED.</param>
/// <param name="Name">The name of the table or type. Null if the keyspace itself changed.</param>
internal readonly record struct SchemaChangeMessage(string Change, string Keyspace, string? Name, bool IsType = false)
{
    /// <summary>RESULT Schema_change (native protocol v4 §4.2.5.5).</summary>
    public void WriteResult(FrameWriter frame)
    {
        frame.WriteInt((int)ResultKind.SchemaChange);
        Write(frame);
    }

    /// <summary>EVENT SCHEMA_CHANGE (§4.2.6).</summary>
    public void WriteEvent(FrameWriter frame)
    {
        frame.WriteString("SCHEMA_CHANGE");
        Write(frame);
    }

    private void Write(FrameWriter frame)
    {
        frame.WriteString(Change);
        frame.WriteString(Name is null ? "KEYSPACE" : IsType ? "TYPE" : "TABLE");
        frame.WriteString(Keyspace);
        if (Name is not null)
        {
            frame.WriteString(Name);
        }
    }
}
