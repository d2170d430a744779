using Coterie.Model.Time;

namespace Coterie.Model.Reads;

/// <summary>A replica's read result: partitions in read order, up to where it stopped. The rows reference the message's memory.</summary>
/// <param name="StoppedAfter">
/// Null if the result is complete. Otherwise the last position (inclusive) that the replica covered before it reached its limit on live
/// rows, bytes or scanned entries. Data after it is unknown, not absent.
/// </param>
public readonly record struct ReadResponse(IReadOnlyList<PartitionRows> Partitions, ResumePoint? StoppedAfter)
{
    /// <summary>Whether the replica omitted dead rows or unselected columns. If so, a row that only another replica returned may be deleted.</summary>
    public bool IsBrief { get; init; }

    /// <exception cref="MalformedDataException">The response is invalid or exceeds a limit.</exception>
    public static ReadResponse Decode(ReadOnlyMemory<byte> source) => new ReadResponseDecoder(source).Decode();

    /// <summary>The newest write or deletion timestamp, for the replica report; <see cref="WriteTimestamp.None"/> if empty.</summary>
    public WriteTimestamp Newest()
    {
        var newest = WriteTimestamp.None;
        foreach (var partition in Partitions)
        {
            newest = NewestTimestamp.Later(newest, partition.PartitionDeletion.Timestamp);
            newest = NewestTimestamp.Later(newest, NewestTimestamp.Of(partition.Static.Span));
            foreach (var range in partition.Ranges)
            {
                newest = NewestTimestamp.Later(newest, range.Deletion.Timestamp);
            }

            foreach (var row in partition.Rows)
            {
                newest = NewestTimestamp.Later(newest, NewestTimestamp.Of(row.Row.Span));
            }
        }

        return newest;
    }
}
