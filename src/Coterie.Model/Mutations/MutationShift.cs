using System.Buffers;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Mutations;

/// <summary>Copies a mutation with all of its write timestamps shifted.</summary>
public static class MutationShift
{
    /// <param name="mutation">A mutation that has passed <see cref="MutationReader.Validate"/>.</param>
    /// <param name="newest">The new value of the newest timestamp; the others shift by the same amount.</param>
    /// <param name="lists">The table's list columns, whose new elements are repositioned along with their timestamps.</param>
    /// <exception cref="MalformedDataException">A shifted timestamp would overflow 64 bits.</exception>
    public static void Write(ReadOnlySpan<byte> mutation, WriteTimestamp newest, IReadOnlySet<ColumnId> lists, IBufferWriter<byte> destination)
    {
        try
        {
            Write(mutation, checked(newest.Microseconds - NewestTimestamp.OfMutation(mutation).Microseconds), lists, destination);
        }
        catch (OverflowException)
        {
            throw new MalformedDataException("timestamps of a mutation that cannot be moved");
        }
    }

    /// <param name="mutation">A validated mutation.</param>
    /// <param name="microseconds">The offset added to each timestamp.</param>
    /// <param name="lists">The table's list columns, whose new elements are repositioned along with their timestamps.</param>
    /// <exception cref="OverflowException">A shifted timestamp would overflow 64 bits.</exception>
    public static void Write(ReadOnlySpan<byte> mutation, long microseconds, IReadOnlySet<ColumnId> lists, IBufferWriter<byte> destination)
    {
        var reader = new MutationReader(mutation);
        var writer = new MutationWriter(destination, reader.Table, reader.Token, reader.Created, reader.PartitionKey, reader.Mark, reader.Attached);
        var row = new ArrayBufferWriter<byte>();
        while (reader.MoveNext())
        {
            row.ResetWrittenCount();
            RowShift.Write(reader.Row, microseconds, lists, row);
            writer.Entry(reader.EntryKey, row.WrittenSpan);
        }

        writer.Finish();
    }
}
