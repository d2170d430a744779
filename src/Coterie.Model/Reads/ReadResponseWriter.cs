using System.Buffers;
using Coterie.Model.Rows;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

/// <summary>
/// Streams a <see cref="ReadResponse"/> as rows are read; lists have no count and end with a zero. Equal results have equal bytes, so the
/// bytes can be digested. Call order: for each partition BeginPartition, Range*, Static?, Row*, EndPartition; then Finish or FinishStopped.
/// Format: docs/formats.md.
/// </summary>
public struct ReadResponseWriter
{
    internal const byte Format = 1;
    internal const byte EndMark = 0;
    internal const byte PartitionMark = 1;
    internal const byte ExhaustedMark = 0;
    internal const byte StoppedMark = 1;
    internal const byte BriefFlag = 2;
    internal const byte CompleteMark = 0;
    internal const byte LimitedMark = 1;

    private readonly IBufferWriter<byte> _destination;
    private Part _part;

    public ReadResponseWriter(IBufferWriter<byte> destination)
    {
        _destination = destination;
        destination.WriteByte(Format);
    }

    private enum Part : byte
    {
        None,
        Ranges,
        Rows,
    }

    public void BeginPartition(Token token, ReadOnlySpan<byte> partitionKey, Deletion deletion)
    {
        _destination.WriteByte(PartitionMark);
        _destination.WriteInt64(token.Value);
        ReadCommand.WritePartitionKey(partitionKey, _destination);
        WriteDeletion(deletion, _destination);
        _part = Part.Ranges;
    }

    public readonly void Range(ReadOnlySpan<byte> entryKey, Deletion deletion)
    {
        Check.Request(_part == Part.Ranges);
        _destination.WriteBlock(entryKey);
        WriteDeletion(deletion, _destination);
    }

    public void Static(ReadOnlySpan<byte> row)
    {
        Check.Request(_part == Part.Ranges);
        _destination.WriteByte(0);
        _destination.WriteBlock(row);
        _part = Part.Rows;
    }

    public void Row(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row)
    {
        BeginRows();
        _destination.WriteBlock(entryKey);
        _destination.WriteBlock(row);
    }

    /// <param name="limited">Whether the per-partition row limit cut the partition short.</param>
    public void EndPartition(bool limited)
    {
        BeginRows();
        _destination.WriteByte(0);
        _destination.WriteByte(limited ? LimitedMark : CompleteMark);
        _part = Part.None;
    }

    /// <summary>Ends a response that covers the whole request.</summary>
    /// <param name="leftOut">The hash of the omitted dead rows; null if there are none.</param>
    public readonly void Finish(UInt128? leftOut = null)
    {
        End(ExhaustedMark, leftOut);
        WriteLeftOut(leftOut);
    }

    /// <summary>Ends a response that is complete through this entry or, if the entry key is empty, through this partition.</summary>
    public readonly void FinishStopped(Token token, ReadOnlySpan<byte> partitionKey, ReadOnlySpan<byte> entryKey, UInt128? leftOut = null)
    {
        End(StoppedMark, leftOut);
        ResumePoint.Encode(token, partitionKey, entryKey, _destination);
        WriteLeftOut(leftOut);
    }

    private readonly void End(byte mark, UInt128? leftOut)
    {
        Check.Request(_part == Part.None);
        _destination.WriteByte(EndMark);
        _destination.WriteByte((byte)(leftOut is null ? mark : mark | BriefFlag));
    }

    private readonly void WriteLeftOut(UInt128? leftOut)
    {
        if (leftOut is { } hash)
        {
            _destination.WriteUInt128(hash);
        }
    }

    private static void WriteDeletion(Deletion deletion, IBufferWriter<byte> destination)
    {
        destination.WriteInt64(deletion.Timestamp.Microseconds);
        destination.WriteInt64(deletion.Created.Milliseconds);
    }

    private void BeginRows()
    {
        if (_part == Part.Ranges)
        {
            Static([]);
        }
    }
}
