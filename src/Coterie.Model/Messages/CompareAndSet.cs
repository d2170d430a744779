using System.Buffers;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>
/// A coordinator's request to a Raft leader: write if the rows are unchanged since the coordinator evaluated the condition; otherwise
/// return them. The leader does not see the condition. It compares hashes, atomically with appending the write to the log.
/// (Compare-and-set: Herlihy, "Wait-free synchronization", TOPLAS 1991.) Format: docs/formats.md.
/// </summary>
public static class CompareAndSet
{
    /// <summary>The format byte. Format 1, of format level 0, had a hash of the rows' encoding instead of their content.</summary>
    private const byte Format = 2;

    /// <param name="read">The rows to compare, in the mutation's partition.</param>
    /// <param name="expected">The hash (<see cref="ReadDigest.HashOf"/>) of the expected read result.</param>
    public static void Write(IBufferWriter<byte> destination, ReadCommand read, UInt128 expected, ReadOnlySpan<byte> mutation)
    {
        var command = new ArrayBufferWriter<byte>();
        read.Encode(command);
        destination.WriteByte(Format);
        destination.WriteUInt128(expected);
        destination.WriteUInt32((uint)command.WrittenCount);
        destination.Write(command.WrittenSpan);
        destination.Write(mutation);
    }

    /// <exception cref="MalformedDataException">The request is invalid. The embedded read and mutation are not validated.</exception>
    public static Parts Read(ReadOnlySpan<byte> body) => new(body);

    /// <summary>The hash of a read that finds nothing.</summary>
    public static UInt128 HashOfNothing()
    {
        var nothing = new ArrayBufferWriter<byte>();
        new ReadResponseWriter(nothing).Finish();
        return ReadDigest.HashOf(nothing.WrittenSpan);
    }

    /// <summary>A zero-copy view of a request's fields.</summary>
    public readonly ref struct Parts
    {
        internal Parts(ReadOnlySpan<byte> body)
        {
            var reader = new ByteReader(body);
            if (reader.ReadByte() is var format && format != Format)
            {
                throw new MalformedDataException($"compare-and-set of format {format}; this node reads {Format}");
            }

            Expected = reader.ReadUInt128();
            var length = reader.ReadUInt32();
            Read = length <= reader.Remaining
                ? reader.ReadBytes((int)length)
                : throw new MalformedDataException($"compare-and-set with a read of {length} bytes in {reader.Remaining}");
            Mutation = reader.ReadBytes(reader.Remaining);
        }

        public UInt128 Expected { get; }

        public ReadOnlySpan<byte> Read { get; }

        public ReadOnlySpan<byte> Mutation { get; }
    }
}
