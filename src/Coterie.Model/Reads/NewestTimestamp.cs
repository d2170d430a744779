using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Reads;

/// <summary>Finds the newest timestamp, live or deleted, in a row or mutation, as shown in the replica report.</summary>
public static class NewestTimestamp
{
    /// <param name="row">An encoded row, or an empty span.</param>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static WriteTimestamp Of(ReadOnlySpan<byte> row)
    {
        if (row.IsEmpty)
        {
            return WriteTimestamp.None;
        }

        var reader = new RowReader(row);
        var newest = reader.RowDeletion.Timestamp;
        if (reader.HasMarker)
        {
            newest = Later(newest, reader.Marker.Timestamp);
        }

        while (reader.MoveNext())
        {
            newest = Later(newest, reader.Part == RowPart.Collection ? reader.CollectionDeletion.Timestamp : reader.Cell.Timestamp);
        }

        return newest;
    }

    /// <param name="mutation">A mutation that has passed <see cref="MutationReader.Validate"/>.</param>
    public static WriteTimestamp OfMutation(ReadOnlySpan<byte> mutation)
    {
        var newest = WriteTimestamp.None;
        var reader = new MutationReader(mutation);
        while (reader.MoveNext())
        {
            newest = Later(newest, Of(reader.Row));
        }

        return newest;
    }

    /// <summary>The newest timestamp in an encoded read response, found without building its rows.</summary>
    /// <exception cref="MalformedDataException">Not a response.</exception>
    public static WriteTimestamp OfResponse(ReadOnlySpan<byte> response)
    {
        var newest = WriteTimestamp.None;
        var reader = new ReadResponseReader(response);
        while (reader.MoveNext())
        {
            newest = Later(newest, reader.Part switch
            {
                ReadResponsePart.Partition or ReadResponsePart.Range => reader.Deletion.Timestamp,
                ReadResponsePart.Static or ReadResponsePart.Row => Of(reader[reader.RowAt]),
                _ => WriteTimestamp.None,
            });
        }

        return newest;
    }

    public static WriteTimestamp Later(WriteTimestamp left, WriteTimestamp right) => left.CompareTo(right) >= 0 ? left : right;
}
