using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>RESULT Prepared (native protocol v4 and v5 §4.2.5.4).</summary>
internal static class PreparedMessage
{
    /// <param name="partitionKeyMarkers">The index of the bind marker for each partition key column. Drivers use these for routing.</param>
    /// <param name="columns">The result columns, or null if the statement returns no rows.</param>
    public static void Write(FrameWriter frame, ReadOnlySpan<byte> id, ColumnSpecs markers, ReadOnlySpan<ushort> partitionKeyMarkers, ColumnSpecs? columns, byte version = ProtocolVersions.V4)
    {
        frame.WriteInt((int)ResultKind.Prepared);
        frame.WriteShortBytes(id);
        if (version >= ProtocolVersions.V5)
        {
            frame.WriteShortBytes((columns ?? ColumnSpecs.Empty).Id);
        }

        frame.WriteInt((int)(markers.IsOfOneTable ? RowsMessage.Flag.GlobalTableSpec : RowsMessage.Flag.None));
        frame.WriteInt(markers.Count);
        frame.WriteInt(partitionKeyMarkers.Length);
        foreach (var marker in partitionKeyMarkers)
        {
            frame.WriteShort(marker);
        }

        frame.Write(markers.Encoded);
        RowsMessage.WriteMetadata(frame, columns ?? ColumnSpecs.Empty, skipsMetadata: columns is null, []);
    }
}
