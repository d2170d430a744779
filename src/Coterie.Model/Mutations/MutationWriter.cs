using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Mutations;

/// <summary>
/// Encodes a single-partition mutation for network and disk: storage id, token, creation time, partition key, then entries (entry key,
/// encoded row). Entries may be in any order; the replica merges equal keys like any two writes. Format: docs/formats.md.
/// </summary>
public readonly ref struct MutationWriter
{
    internal const byte Format = 1;

    /// <summary>The format with a <see cref="FeedMark"/>, since format level 9. In a Raft log, 0 and 2 begin other commands.</summary>
    internal const byte MarkedFormat = 3;

    /// <summary>The format with a mark and <see cref="AttachedRecords"/>, also since level 9.</summary>
    internal const byte AttachedFormat = 4;

    private readonly IBufferWriter<byte> _destination;

    public MutationWriter(
        IBufferWriter<byte> destination, StorageId table, Token token, CreationTime created, ReadOnlySpan<byte> partitionKey,
        FeedMark? mark = null, ReadOnlySpan<byte> attached = default)
    {
        Check.Request(partitionKey.Length is > 0 and <= Limits.PartitionKeyBytesMax);
        _destination = destination;
        destination.WriteByte(mark is null ? Format : attached.IsEmpty ? MarkedFormat : AttachedFormat);
        destination.WriteUInt32(table.Value);
        destination.WriteInt64(token.Value);
        destination.WriteInt64(created.Milliseconds);
        destination.WriteUInt16((ushort)partitionKey.Length);
        destination.Write(partitionKey);
        if (mark is var (feed, write))
        {
            destination.WriteUInt32(feed.Value);
            destination.WriteGuid(write);
            if (!attached.IsEmpty)
            {
                destination.WriteBlock(attached);
            }
        }
    }

    private MutationWriter(IBufferWriter<byte> destination) => _destination = destination;

    /// <summary>Continues an unfinished mutation in this destination.</summary>
    public static MutationWriter Resume(IBufferWriter<byte> destination) => new(destination);

    /// <summary>Copies the mutation for another table that has the same columns.</summary>
    public static byte[] In(StorageId table, ReadOnlySpan<byte> mutation)
    {
        var moved = mutation.ToArray();
        BinaryPrimitives.WriteUInt32BigEndian(moved.AsSpan(sizeof(byte)), table.Value);
        return moved;
    }

    /// <summary>Copies the mutation without its <see cref="FeedMark"/>, so that replicas write no pending row for it.</summary>
    public static ReadOnlyMemory<byte> Unmarked(ReadOnlySpan<byte> mutation)
    {
        var reader = new MutationReader(mutation);
        var copy = new ArrayBufferWriter<byte>(mutation.Length);
        var writer = new MutationWriter(copy, reader.Table, reader.Token, reader.Created, reader.PartitionKey);
        while (reader.MoveNext())
        {
            writer.Entry(reader.EntryKey, reader.Row);
        }

        writer.Finish();
        return copy.WrittenMemory;
    }

    public void Entry(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row)
    {
        Check.Request(entryKey.Length is > 0 and <= Limits.EntryKeyBytesMax);
        _destination.WriteBlock(entryKey);
        _destination.WriteBlock(row);
    }

    /// <summary>Ends the mutation. Without entries it is malformed: do not send it.</summary>
    public void Finish() => _destination.WriteByte(0);
}
