using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>RESULT Rows (native protocol v4 and v5 §4.2.5.2).</summary>
internal static class RowsMessage
{
    [Flags]
    public enum Flag
    {
        None = 0,
        GlobalTableSpec = 1,
        HasMorePages = 2,
        NoMetadata = 4,

        /// <summary>The result columns differ from those that the client knows, and the new metadata id follows (v5).</summary>
        MetadataChanged = 8,
    }

    /// <param name="pagingState">Empty if there are no more pages.</param>
    /// <param name="rows">The rows as the projector wrote them.</param>
    /// <param name="metadataChanged">Whether to send the new metadata id to an outdated client. Not allowed with skipped metadata.</param>
    public static void Write(
        FrameWriter frame, ColumnSpecs columns, bool skipsMetadata, ReadOnlySpan<byte> pagingState, int count, ReadOnlySpan<byte> rows, bool metadataChanged = false)
    {
        frame.WriteInt((int)ResultKind.Rows);
        WriteMetadata(frame, columns, skipsMetadata, pagingState, metadataChanged);
        frame.WriteInt(count);
        frame.Write(rows);
    }

    public static void WriteMetadata(FrameWriter frame, ColumnSpecs columns, bool skipsMetadata, ReadOnlySpan<byte> pagingState, bool metadataChanged = false)
    {
        var flags = pagingState.IsEmpty ? Flag.None : Flag.HasMorePages;
        flags |= skipsMetadata ? Flag.NoMetadata : columns.IsOfOneTable ? Flag.GlobalTableSpec : Flag.None;
        flags |= metadataChanged ? Flag.MetadataChanged : Flag.None;
        frame.WriteInt((int)flags);
        frame.WriteInt(columns.Count);
        if (!pagingState.IsEmpty)
        {
            frame.WriteBytes(pagingState);
        }

        if (metadataChanged)
        {
            frame.WriteShortBytes(columns.Id);
        }

        if (!skipsMetadata)
        {
            frame.Write(columns.Encoded);
        }
    }
}
