using System.Buffers;
using Coterie.Model.Time;

namespace Coterie.Model.Rows;

/// <summary>Shifts all timestamps of an encoded row by the same offset, and repositions the list elements that it adds to match.</summary>
public static class RowShift
{
    /// <param name="row">A validated row.</param>
    /// <param name="microseconds">The offset added to each timestamp.</param>
    /// <param name="lists">The list columns, whose element keys contain timestamps.</param>
    public static void Write(ReadOnlySpan<byte> row, long microseconds, IReadOnlySet<ColumnId> lists, IBufferWriter<byte> destination)
    {
        var reader = new RowReader(row);
        var writer = new RowWriter(destination);
        if (reader.HasRanges)
        {
            writer.HasRanges();
        }

        writer.RowDeletion(Shifted(reader.RowDeletion, microseconds));
        if (reader.HasMarker)
        {
            writer.Marker(Shifted(reader.Marker, microseconds));
        }

        var isList = false;
        while (reader.MoveNext())
        {
            switch (reader.Part)
            {
                case RowPart.SimpleColumn:
                    writer.SimpleColumn(reader.Column, Shifted(reader.Cell, microseconds));
                    break;
                case RowPart.Collection:
                    writer.BeginCollection(reader.Column, Shifted(reader.CollectionDeletion, microseconds));
                    isList = lists.Contains(reader.Column);
                    if (isList)
                    {
                        // Write in the order of the new keys: prepended elements first, appended ones last.
                        WriteElements(ref writer, reader, microseconds, Place.First);
                        WriteElements(ref writer, reader, microseconds, Place.AsBefore);
                        WriteElements(ref writer, reader, microseconds, Place.Last);
                    }

                    break;
                case RowPart.Element when !isList:
                    writer.Element(reader.ElementKey, Shifted(reader.Cell, microseconds));
                    break;
            }
        }

        writer.Finish();
    }

    /// <summary>Writes the elements of the reader's current list that belong in the given position.</summary>
    private static void WriteElements(scoped ref RowWriter writer, RowReader reader, long microseconds, Place place)
    {
        Span<byte> placed = stackalloc byte[ListElementKey.Bytes];
        while (reader.MoveNext() && reader.Part == RowPart.Element)
        {
            if (PlaceOf(reader) != place)
            {
                continue;
            }

            if (place != Place.AsBefore)
            {
                ListElementKey.Place(reader.ElementKey, microseconds, byLeader: reader.Cell.Timestamp != WriteTimestamp.Unstamped, placed);
            }

            writer.Element(place != Place.AsBefore ? placed : reader.ElementKey, Shifted(reader.Cell, microseconds));
        }
    }

    /// <summary>Returns where a list element goes. In leaderless keyspaces, only the key's timestamp tells existing elements from new ones.</summary>
    private static Place PlaceOf(RowReader reader) =>
        !ListElementKey.IsNew(reader.ElementKey) || (reader.Cell.Timestamp == WriteTimestamp.Unstamped && ListElementKey.TimestampOf(reader.ElementKey) != WriteTimestamp.Unstamped) ? Place.AsBefore
        : ListElementKey.IsNewlyAppended(reader.ElementKey) ? Place.Last
        : Place.First;

    private static Deletion Shifted(Deletion deletion, long microseconds) =>
        deletion.IsNone ? deletion : new Deletion(Shifted(deletion.Timestamp, microseconds), deletion.Created);

    private static Cell Shifted(in Cell cell, long microseconds) => cell with { Timestamp = Shifted(cell.Timestamp, microseconds) };

    private static WriteTimestamp Shifted(WriteTimestamp timestamp, long microseconds) => new(checked(timestamp.Microseconds + microseconds));

    private enum Place : byte
    {
        First,
        AsBefore,
        Last,
    }
}
