using System.Buffers;
using Coterie.Model.Mutations;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>
/// A batchlog record, kept until a multi-partition logged batch is fully applied: the nodes that store it, and its mutations as first sent.
/// Format: docs/formats.md.
/// </summary>
public sealed record BatchRecord(Guid Id, IReadOnlyList<NodeId> Holders, IReadOnlyList<ReadOnlyMemory<byte>> Mutations) : IWritable
{
    private const byte Format = 1;

    /// <summary>The maximum number of nodes that store one batch.</summary>
    private const int HoldersMax = 8;

    /// <summary>The limit for a client's batch, with room for the largest hint that a leaving node hands over.</summary>
    private const int BytesMax = Limits.BatchRecordBytesMax + 256;

    /// <summary>An upper bound on the size of the encoded record.</summary>
    public static int SizeOf(int holders, IReadOnlyList<ReadOnlyMemory<byte>> mutations)
    {
        var size = 1 + 16 + 1 + (16 * holders) + 5;
        foreach (var mutation in mutations)
        {
            size = checked(size + 5 + mutation.Length);
        }

        return size;
    }

    public void Write(IBufferWriter<byte> destination)
    {
        Check.Request(Holders.Count is > 0 and <= HoldersMax);

        // Batches are large, so reserve all the space at once.
        destination.GetSpan(SizeOf(Holders.Count, Mutations));
        destination.WriteByte(Format);
        destination.Write(Id.ToByteArray(bigEndian: true));
        destination.WriteByte((byte)Holders.Count);
        foreach (var holder in Holders)
        {
            destination.WriteNode(holder);
        }

        destination.WriteVariable((uint)Mutations.Count);
        foreach (var mutation in Mutations)
        {
            destination.WriteBlock(mutation.Span);
        }
    }

    /// <summary>Decodes a record and fully validates each mutation.</summary>
    /// <exception cref="MalformedDataException">Not a batch, or over a limit.</exception>
    public static BatchRecord Read(ReadOnlyMemory<byte> record)
    {
        var reader = new ByteReader(record.Span);
        var format = reader.ReadByte();
        if (format != Format)
        {
            throw new MalformedDataException($"batch format {format}; this node reads {Format}");
        }

        if (record.Length > BytesMax)
        {
            throw new MalformedDataException($"batch of {record.Length} bytes; the limit is {BytesMax}");
        }

        var id = new Guid(reader.ReadBytes(16), bigEndian: true);
        var holders = new NodeId[reader.ReadByte()];
        if (holders.Length is 0 or > HoldersMax)
        {
            throw new MalformedDataException($"a batch with {holders.Length} holders");
        }

        for (var i = 0; i < holders.Length; i++)
        {
            holders[i] = reader.ReadNode();
        }

        var count = reader.ReadVariable();
        var mutations = new List<ReadOnlyMemory<byte>>();
        for (var i = 0; i < count; i++)
        {
            var length = reader.ReadBlock(Limits.MutationBytesMax, "mutation").Length;
            mutations.Add(record.Slice(reader.Position - length, length));
            MutationReader.Validate(mutations[^1].Span);
        }

        reader.ExpectEnd("a batch");
        return mutations.Count > 0 ? new BatchRecord(id, holders, mutations) : throw new MalformedDataException("a batch without mutations");
    }

    /// <summary>Reads only the batch id, for the storage key. The rest of the record may be corrupt.</summary>
    /// <exception cref="MalformedDataException">Too short.</exception>
    public static Guid IdOf(ReadOnlySpan<byte> record) =>
        record.Length >= 17 ? new Guid(record.Slice(1, 16), bigEndian: true) : throw new MalformedDataException($"batch of {record.Length} bytes");
}
