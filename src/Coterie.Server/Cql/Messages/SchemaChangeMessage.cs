using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>A change of the schema, as the answer to the statement that made it and as the event to all who asked for it.</summary>
/// <param name="Change">CREATED, UPDATED or DROPPED.</param>
/// <param name="Name">Of the table or the type; null if the change is to the keyspace itself.</param>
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
