using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

/// <summary>
/// The digest of a <see cref="ReadResponse"/>: equal digests mean equal rows and stopping points. It has 128 bits, because a collision
/// would hide a difference indefinitely.
/// </summary>
/// <param name="Hash">The hash of the response.</param>
/// <param name="Newest">The newest timestamp in the rows, if it was requested.</param>
public readonly record struct ReadDigest(UInt128 Hash, WriteTimestamp Newest)
{
    private const byte Format = 1;

    /// <summary>A marker that is hashed where a result was cut short, so that a truncated result and a complete one get different digests.</summary>
    private static readonly Deletion EndMark = new(new WriteTimestamp(0), new CreationTime(0));

    public void Encode(IBufferWriter<byte> destination)
    {
        destination.WriteByte(Format);
        destination.WriteUInt128(Hash);
        destination.WriteInt64(Newest.Microseconds);
    }

    /// <exception cref="MalformedDataException">Not a digest.</exception>
    public static ReadDigest Decode(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var format = reader.ReadByte();
        if (format != Format)
        {
            throw new MalformedDataException($"read digest of format {format}; this node reads {Format}");
        }

        var hash = reader.ReadUInt128();
        var newest = new WriteTimestamp(reader.ReadInt64());
        reader.ExpectEnd("the read digest");
        return new ReadDigest(hash, newest);
    }

    /// <summary>The sum of the hashes of the logical content of all partitions.</summary>
    /// <param name="response">The output of <see cref="ReadResponseWriter"/>.</param>
    /// <exception cref="MalformedDataException">The response is invalid.</exception>
    public static UInt128 HashOf(ReadOnlySpan<byte> response)
    {
        UInt128 sum = 0;
        UInt128 partition = 0;
        var reader = new ReadResponseReader(response);
        while (reader.MoveNext())
        {
            switch (reader.Part)
            {
                case ReadResponsePart.Partition:
                    partition = MeaningHash.OfKey(reader[reader.PartitionKeyAt]);
                    sum += MeaningHash.OfDeletion(partition, reader.Deletion);
                    break;
                case ReadResponsePart.Range:
                    sum += MeaningHash.OfDeletion(MeaningHash.OfKey(partition, reader[reader.EntryKeyAt]), reader.Deletion);
                    break;
                case ReadResponsePart.Static:
                    sum += RowOf(partition, EntryKey.Static, reader[reader.RowAt]);
                    break;
                case ReadResponsePart.Row:
                    sum += RowOf(partition, reader[reader.EntryKeyAt], reader[reader.RowAt]);
                    break;
                case ReadResponsePart.EndOfPartition when reader.IsLimited:
                    sum += MeaningHash.OfDeletion(~partition, EndMark);
                    break;
                case ReadResponsePart.Stopped:
                    sum += MeaningHash.OfDeletion(~MeaningHash.OfKey(MeaningHash.OfKey(reader[reader.PartitionKeyAt]), reader[reader.EntryKeyAt]), EndMark);
                    break;
            }
        }

        return sum + reader.OmittedHash.GetValueOrDefault();
    }

    private static UInt128 RowOf(UInt128 partition, ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row)
    {
        MeaningHash.TryOfRow(MeaningHash.OfKey(partition, entryKey), row, out var hash);
        return hash;
    }
}
