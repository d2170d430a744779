using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>Requests a target's hints from a sequence number on or, without a target, a summary of all targets.</summary>
/// <param name="Target">Null to request the summary.</param>
/// <param name="From">The first sequence number to return.</param>
public readonly record struct HintReadRequest(NodeId? Target, ulong From) : IWritable
{
    public static HintReadRequest Summary => default;

    public void Write(IBufferWriter<byte> destination)
    {
        if (Target is { } target)
        {
            destination.WriteNode(target);
            destination.WriteUInt64(From);
        }
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static HintReadRequest Read(ReadOnlySpan<byte> body)
    {
        if (body.IsEmpty)
        {
            return Summary;
        }

        var reader = new ByteReader(body);
        var target = reader.ReadNode();
        var request = new HintReadRequest(target, reader.ReadUInt64());
        reader.ExpectEnd("a request for hints");
        return request;
    }
}

/// <summary>Requests deletion of a target's hints up to and including a sequence number.</summary>
public readonly record struct HintForgetRequest(NodeId Target, ulong UpTo) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteNode(Target);
        destination.WriteUInt64(UpTo);
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static HintForgetRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var request = new HintForgetRequest(reader.ReadNode(), reader.ReadUInt64());
        reader.ExpectEnd("a request to forget hints");
        return request;
    }
}

/// <summary>A hint read from storage: its sequence number and its record, which may be corrupt.</summary>
public readonly record struct StoredHint(ulong Sequence, ReadOnlyMemory<byte> Record);

/// <summary>Hints from the head of a target's queue.</summary>
/// <param name="IsDamaged">Whether the disk was unreadable after these hints, so no more can be read for this target.</param>
public sealed record HintChunk(IReadOnlyList<StoredHint> Hints, bool IsDamaged) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(IsDamaged ? (byte)1 : (byte)0);
        foreach (var hint in Hints)
        {
            destination.WriteUInt64(hint.Sequence);
            destination.WriteBlock(hint.Record.Span);
        }
    }

    /// <exception cref="MalformedDataException">The reply is invalid.</exception>
    public static HintChunk Read(ReadOnlyMemory<byte> body)
    {
        var reader = new ByteReader(body.Span);
        var damaged = reader.ReadByte();
        var hints = new List<StoredHint>();
        while (reader.Remaining > 0)
        {
            var sequence = reader.ReadUInt64();
            var length = reader.ReadBlock(Limits.MutationBytesMax + 1, "hint").Length;
            hints.Add(new StoredHint(sequence, body.Slice(reader.Position - length, length)));
        }

        return new HintChunk(hints, damaged != 0);
    }
}

/// <summary>Statistics of one target's hints: count, bytes (including keys), last sequence number and oldest creation time.</summary>
/// <param name="OldestCreated">Milliseconds since the Unix epoch.</param>
public readonly record struct HintsOfTarget(NodeId Target, long Count, long Bytes, ulong Last, long OldestCreated);

/// <summary>Statistics of the stored hints of all targets.</summary>
public sealed record HintSummary(IReadOnlyList<HintsOfTarget> Targets) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        foreach (var one in Targets)
        {
            destination.WriteNode(one.Target);
            destination.WriteInt64(one.Count);
            destination.WriteInt64(one.Bytes);
            destination.WriteUInt64(one.Last);
            destination.WriteInt64(one.OldestCreated);
        }
    }

    /// <exception cref="MalformedDataException">The reply is invalid.</exception>
    public static HintSummary Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var all = new List<HintsOfTarget>();
        while (reader.Remaining > 0)
        {
            all.Add(new HintsOfTarget(
                reader.ReadNode(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadUInt64(), reader.ReadInt64()));
        }

        return new HintSummary(all);
    }
}
