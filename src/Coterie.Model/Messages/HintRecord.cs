using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>
/// A stored hint: a format byte, then the missed mutation as first sent, with its original creation time. A request to store a hint
/// prefixes this with the target and the sequence number.
/// </summary>
public readonly ref struct HintRecord
{
    /// <summary>The bytes that a hint needs besides its mutation: the format byte and the key.</summary>
    public const int OverheadBytes = 1 + HintKey.HintBytes;

    private const byte Format = 1;
    private const int HeadBytes = 16 + 8;

    private HintRecord(NodeId target, ulong sequence, ReadOnlySpan<byte> stored)
    {
        Target = target;
        Sequence = sequence;
        Stored = stored;
    }

    public NodeId Target { get; }

    public ulong Sequence { get; }

    /// <summary>The value stored under the <see cref="HintKey"/>.</summary>
    public ReadOnlySpan<byte> Stored { get; }

    /// <summary>Writes the request to store a hint.</summary>
    public static void Write(IBufferWriter<byte> destination, NodeId target, ulong sequence, ReadOnlySpan<byte> mutation)
    {
        destination.WriteNode(target);
        destination.WriteUInt64(sequence);
        destination.WriteByte(Format);
        destination.Write(mutation);
    }

    /// <exception cref="MalformedDataException">Not a request to store a hint.</exception>
    public static HintRecord Read(ReadOnlySpan<byte> request)
    {
        var reader = new ByteReader(request);
        var target = reader.ReadNode();
        var sequence = reader.ReadUInt64();
        MutationOf(request[HeadBytes..]);
        return new HintRecord(target, sequence, request[HeadBytes..]);
    }

    /// <summary>Returns a stored hint's mutation, fully validated so that a replica is never sent one that it would reject.</summary>
    /// <exception cref="MalformedDataException">The record is damaged, or of another format.</exception>
    public static ReadOnlySpan<byte> MutationOf(ReadOnlySpan<byte> stored)
    {
        if (stored.IsEmpty || stored[0] != Format)
        {
            throw new MalformedDataException(stored.IsEmpty ? "empty hint" : $"hint format {stored[0]}; this node reads {Format}");
        }

        MutationReader.Validate(stored[1..]);
        return stored[1..];
    }
}
