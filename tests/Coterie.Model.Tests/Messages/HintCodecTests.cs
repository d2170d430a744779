using System.Buffers;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Tests.Messages;

/// <summary>Checks hints and batch records against docs/formats.md, and that malformed bytes are refused.</summary>
public sealed class HintCodecTests
{
    private static readonly NodeId Node = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"));
    private static readonly Guid Batch = new("0f1e2d3c-4b5a-6978-8796-a5b4c3d2e1f0");

    [Fact]
    public void Keys_match_their_golden_bytes_and_sort_by_target_and_sequence()
    {
        var hint = new byte[HintKey.HintBytes];
        HintKey.Hint(hint, Node, 0x0102030405060708);
        Assert.Equal("0100112233445566778899AABBCCDDEEFF0102030405060708", Convert.ToHexString(hint));
        Assert.True(HintKey.TryReadHint(hint, out var target, out var sequence));
        Assert.Equal((Node, 0x0102030405060708UL), (target, sequence));
        var batch = new byte[HintKey.BatchBytes];
        HintKey.Batch(batch, Batch);
        Assert.Equal("020F1E2D3C4B5A69788796A5B4C3D2E1F0", Convert.ToHexString(batch));
        Assert.True(HintKey.TryReadBatch(batch, out var id));
        Assert.Equal(Batch, id);
        Assert.False(HintKey.TryReadHint(batch, out _, out _));
        Assert.False(HintKey.TryReadBatch(hint, out _));
        var later = new byte[HintKey.HintBytes];
        HintKey.Hint(later, Node, 0x0102030405060709);
        Assert.True(hint.AsSpan().SequenceCompareTo(later) < 0 && later.AsSpan().SequenceCompareTo(batch) < 0);
    }

    [Fact]
    public void A_hint_is_a_format_byte_followed_by_its_mutation()
    {
        var destination = new ArrayBufferWriter<byte>();
        HintRecord.Write(destination, Node, 7, Mutation());
        Assert.StartsWith("00112233445566778899AABBCCDDEEFF000000000000000701", Convert.ToHexString(destination.WrittenSpan), StringComparison.Ordinal);
        var hint = HintRecord.Read(destination.WrittenSpan);
        Assert.Equal((Node, 7UL), (hint.Target, hint.Sequence));
        Assert.Equal(Mutation(), HintRecord.MutationOf(hint.Stored).ToArray());
    }

    [Fact]
    public void A_batch_matches_its_golden_bytes()
    {
        var record = new BatchRecord(Batch, [Node], [Mutation(), Mutation()]).ToBytes();
        var mutation = Convert.ToHexString(Mutation());
        var length = Mutation().Length.ToString("X2", System.Globalization.CultureInfo.InvariantCulture);
        Assert.Equal($"010F1E2D3C4B5A69788796A5B4C3D2E1F00100112233445566778899AABBCCDDEEFF02{length}{mutation}{length}{mutation}", Convert.ToHexString(record));
        var decoded = BatchRecord.Read(record);
        Assert.Equal((Batch, 1, 2), (decoded.Id, decoded.Holders.Count, decoded.Mutations.Count));
        Assert.Equal(Mutation(), decoded.Mutations[1].ToArray());
        Assert.Equal(Batch, BatchRecord.IdOf(record));
        Assert.True(record.Length <= BatchRecord.SizeOf(1, decoded.Mutations));
    }

    [Fact]
    public void Messages_round_trip()
    {
        Assert.Equal(new HintReadRequest(Node, 9), HintReadRequest.Read(new HintReadRequest(Node, 9).ToBytes()));
        Assert.Equal(HintReadRequest.Summary, HintReadRequest.Read(HintReadRequest.Summary.ToBytes()));
        Assert.Equal(new HintForgetRequest(Node, 9), HintForgetRequest.Read(new HintForgetRequest(Node, 9).ToBytes()));
        var chunk = HintChunk.Read(new HintChunk([new StoredHint(5, (byte[])[1, 2]), new StoredHint(6, (byte[])[])], IsDamaged: true).ToBytes());
        Assert.True(chunk.IsDamaged);
        Assert.Equal([5UL, 6UL], chunk.Hints.Select(static hint => hint.Sequence));
        Assert.Equal([1, 2], chunk.Hints[0].Record.ToArray());
        HintsOfTarget[] summary = [new(Node, 1, 2, 3, 4)];
        Assert.Equal(summary, HintSummary.Read(new HintSummary(summary).ToBytes()).Targets);
    }

    /// <summary>Every truncation and bit flip of a record is either decoded or refused as malformed.</summary>
    [Fact]
    public void Damaged_bytes_throw_only_MalformedDataException()
    {
        var record = new BatchRecord(Batch, [Node], [Mutation()]).ToBytes();
        var hint = new ArrayBufferWriter<byte>();
        HintRecord.Write(hint, Node, 7, Mutation());
        byte[] request = hint.WrittenSpan.ToArray();
        for (var i = 0; i < record.Length; i++)
        {
            Assert.Throws<MalformedDataException>(() => BatchRecord.Read(record.AsMemory(0, i)));
            for (var bit = 1; bit < 256; bit <<= 1)
            {
                var changed = record.ToArray();
                changed[i] ^= (byte)bit;
                Refused(() => BatchRecord.Read(changed));
                Refused(() => HintChunk.Read(changed));
                Refused(() => HintSummary.Read(changed));
            }
        }

        for (var i = 0; i < request.Length; i++)
        {
            Assert.Throws<MalformedDataException>(() => HintRecord.Read(request.AsSpan(0, i)));
        }

        Assert.Throws<MalformedDataException>(() => BatchRecord.Read((byte[])[1, .. new byte[16], 200]));
    }

    private static void Refused(Action decode)
    {
        try
        {
            decode();
        }
        catch (MalformedDataException)
        {
            // Expected: this is the only exception that a decoder may throw.
        }
    }

    private static byte[] Mutation()
    {
        byte[] key = [1];
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        writer.SimpleColumn(new ColumnId(1), new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(10), Value = [7] });
        writer.Finish();
        var destination = new ArrayBufferWriter<byte>();
        var mutation = new MutationWriter(destination, new StorageId(7), Partitioner.TokenOf(key), new CreationTime(5), key);
        mutation.Entry([(byte)EntryKind.Row, 1], row.WrittenSpan);
        mutation.Finish();
        return destination.WrittenSpan.ToArray();
    }
}
