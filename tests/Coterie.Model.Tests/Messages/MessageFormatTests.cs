using System.Buffers;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Tests.Messages;

/// <summary>Checks the bytes of messages about tables and Merkle trees against docs/formats.md, and decodes them again.</summary>
public sealed class MessageFormatTests
{
    private const string First = "00000001000000000000000000000000";
    private const string Second = "00000002000000000000000000000000";
    private const string Cuts = "02 0000000000000000 0000000000000003 0000000000000384 0000000000000320";
    private const string HeadBytes = "00000007 0000000000000384 00000000000000AA 03";
    private const string RangeBytes = "04 00000007 04 00000008";
    private const string SummaryBytes = "05 0000000701 00000000000000BB 000000000000000A 03";

    private static readonly StorageId Table = new(7);
    private static readonly NodeId[] Nodes = [new(new Guid(1, 0, 0, new byte[8])), new(new Guid(2, 0, 0, new byte[8]))];
    private static readonly PairCuts SomeCuts = PairCuts.From([0, 3], [900]);
    private static readonly TreeRequestHead Head = new(Table, 900, 0xAA, WithRecent: true);
    private static readonly KeyRange Range = new([0, 0, 0, 7], [0, 0, 0, 8]);
    private static readonly byte[] Key = [0, 0, 0, 7, 1];
    private static readonly RowSummary Summary = new(Key, 0xBB, 10, IsRecent: true, HasOldTombstone: true);

    [Fact]
    public void Timestamp_ceilings_match_their_golden_bytes()
    {
        var ceilings = new StampCeilings([(Table, new WriteTimestamp(900)), (new StorageId(9), default)]);
        var bytes = Golden("00000007 0000000000000384 00000009 0000000000000000", ceilings.ToBytes());
        Assert.Equal(ceilings.Tables, StampCeilings.Read(bytes).Tables);
        Assert.Throws<MalformedDataException>(() => StampCeilings.Read(bytes.AsSpan(..^1)));
    }

    [Fact]
    public void Table_marks_match_their_golden_bytes()
    {
        var marks = new TableMarks(2, new Dictionary<uint, long> { [7] = 20, [9] = 30 });
        var bytes = Golden("0000000000000002 02 00000007 0000000000000014 00000009 000000000000001E", marks.ToBytes());
        var read = TableMarks.Read(bytes);
        Assert.Equal(marks.Start, read.Start);
        Assert.Equal(marks.Tables, read.Tables);
    }

    [Fact]
    public void A_horizon_notice_matches_its_golden_bytes()
    {
        var notice = new HorizonNotice(Table, new Token(-1), new CreationTime(800));
        Assert.Equal(notice, HorizonNotice.Read(Golden("00000007 FFFFFFFFFFFFFFFF 0000000000000320", notice.ToBytes())));
    }

    [Fact]
    public void An_exchange_request_matches_its_golden_bytes()
    {
        var known = new ExchangeRequest(Table, [.. Nodes], Nodes[1], new CreationTime(1000), SomeCuts, new CreationTime(800));
        var unknown = known with { Cuts = null, Horizon = default };
        foreach (var (request, cuts) in new[] { (known, Cuts), (unknown, "") })
        {
            var read = ExchangeRequest.Read(Golden($"00000007 00000000000003E8 {Second} 02 {First} {Second} {cuts}", request.ToBytes()));
            Assert.Equal(request.Nodes, read.Nodes);
            Assert.Equal(request, read with { Nodes = request.Nodes });
        }
    }

    [Fact]
    public void An_exchange_reply_matches_its_golden_bytes()
    {
        foreach (var (flags, reply) in new[]
        {
            ("01", new ExchangeReply(true, false, false, SomeCuts, new CreationTime(800))),
            ("02", new ExchangeReply(false, true, false, SomeCuts, new CreationTime(800))),
            ("04", new ExchangeReply(false, false, true, SomeCuts, new CreationTime(800))),
            ("08", new ExchangeReply(false, false, false, SomeCuts, new CreationTime(800)) { Doubts = CopyDoubts.NoSurvivor }),
            ("30", new ExchangeReply(false, false, false, SomeCuts, new(800)) { Doubts = CopyDoubts.Emptied | CopyDoubts.Damaged }),
        })
        {
            Assert.Equal(reply, ExchangeReply.Read(Golden($"{flags} {Cuts}", reply.ToBytes()), 2));
        }
    }

    [Fact]
    public void A_hash_request_and_its_reply_match_their_golden_bytes()
    {
        var request = TreeHashRequest.Read(Golden($"{HeadBytes} 01 {RangeBytes}", new TreeHashRequest(Head, [Range]).ToBytes()));
        Assert.Equal(Head, request.Head);
        Assert.Equivalent(Range, Assert.Single(request.Ranges), strict: true);

        var hashes = new RangeHashes([RangeHash.Unknown, new(true, 5, 6, false), new(true, UInt128.MaxValue, 7, true)], 8);
        var bytes = Golden(
            "0000000000000008 03 00 01 00000000000000000000000000000005 0000000000000006 02 FFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFF 0000000000000007", hashes.ToBytes());
        var read = RangeHashes.Read(bytes, 3);
        Assert.Equal(hashes.Hashes, read.Hashes);
        Assert.Equal(8, read.RowsRead);
    }

    [Fact]
    public void A_reply_with_summed_hashes_matches_its_golden_bytes()
    {
        const string Counts = "00000000000000000000000000000005 0000000000000006";
        var hashes = new RangeHashes([new(true, 5, 6, false, IsSummed: true), new(true, 5, 6, true, IsSummed: true, AwaitsCheck: true)], 8)
        {
            Replaced = [new ReplacedSum(1, 2)],
        };
        var bytes = Golden(
            $"0000000000000008 02 05 {Counts} 0E {Counts} 00000000000000000000000000000001 00000000000000000000000000000002", hashes.ToBytes());
        var read = RangeHashes.Read(bytes, 2);
        Assert.Equal(hashes.Hashes, read.Hashes);
        Assert.Equal(hashes.Replaced, read.Replaced);
    }

    [Fact]
    public void A_range_request_and_its_split_points_match_their_golden_bytes()
    {
        var request = TreeRangeRequest.Read(Golden($"{HeadBytes} {RangeBytes}", new TreeRangeRequest(Head, Range).ToBytes()));
        Assert.Equal(Head, request.Head);
        Assert.Equivalent(Range, request.Range, strict: true);
        Assert.Equal([Key], RangeBounds.Read(Golden("01 05 0000000701", new RangeBounds([Key]).ToBytes()), Range).Bounds);
    }

    [Fact]
    public void Row_summaries_match_their_golden_bytes()
    {
        foreach (var (bytes, summaries) in new[]
        {
            ($"0000000000000002 00 01 {SummaryBytes}", new RowSummaries(null, [Summary], 2)),
            ("0000000000000002 05 0000000701 00", new RowSummaries(Key, [], 2)),
        })
        {
            Assert.Equivalent(summaries, RowSummaries.Read(Golden(bytes, summaries.ToBytes()), Range), strict: true);
        }
    }

    [Fact]
    public void A_difference_request_and_its_reply_match_their_golden_bytes()
    {
        var request = RowDifferenceRequest.Read(Golden($"{HeadBytes} {RangeBytes} 01 00000000000000BB", new RowDifferenceRequest(Head, Range, [0xBB]).ToBytes()));
        Assert.Equal(Head, request.Head);
        Assert.Equivalent(Range, request.Range, strict: true);
        Assert.Equal([0xBB], request.Digests);

        var bytes = Golden($"0000000000000002 00 01 {SummaryBytes} 02 00 02", new RowDifference([0, 2], new RowSummaries(null, [Summary], 2)).ToBytes());
        var (unknown, others) = RowDifference.Read(bytes, Range, 3);
        Assert.Equal([0, 2], unknown);
        Assert.Equivalent(Summary, Assert.Single(others.Rows), strict: true);
    }

    [Fact]
    public void A_row_fetch_and_its_reply_match_their_golden_bytes()
    {
        byte[] asked = [0, 0, 0, 7, .. new byte[8], 1];
        var request = RowFetchRequest.Read(Golden($"{HeadBytes} 01 0D 00000007 0000000000000000 01", new RowFetchRequest(Head, [asked]).ToBytes()));
        Assert.Equal(Head, request.Head);
        Assert.Equal(asked, Assert.Single(request.Keys));

        var rows = new ArrayBufferWriter<byte>();
        EntryList.Write(rows, Key, [0xAA, 0xBB]);
        var reader = new ByteReader(Golden("05 0000000701 02 AABB", rows.WrittenSpan.ToArray()));
        Assert.True(EntryList.TryRead(ref reader, out var key, out var row));
        Assert.Equal((Convert.ToHexString(Key), "AABB"), (Convert.ToHexString(key), Convert.ToHexString(row)));
        Assert.False(EntryList.TryRead(ref reader, out _, out _));
    }

    [Fact]
    public void The_reply_to_a_recheck_matches_its_golden_bytes()
    {
        var bytes = Golden("00000000000000BB 0000000000000000", new KeyDigests([0xBB, 0]).ToBytes());
        Assert.Equal([0xBBUL, 0], KeyDigests.Read(bytes, keys: 2).Digests);
        Assert.Throws<MalformedDataException>(() => KeyDigests.Read(bytes, keys: 1));
    }

    [Fact]
    public void A_relayed_write_matches_its_golden_bytes()
    {
        var written = new ArrayBufferWriter<byte>();
        new RelayedWrite(isStamped: true, [.. Nodes], [0xAA]).Write(written);
        var read = RelayedWrite.Read(Golden($"01 02 {First} {Second} AA", written.WrittenSpan.ToArray()));

        Assert.Equal((true, "AA"), (read.IsStamped, Convert.ToHexString(read.Mutation)));
        Assert.Equal(Nodes, read.Targets);
        Assert.All(["0100AA", $"0201{First}AA", $"0102{First}"], static bad =>
            Assert.Throws<MalformedDataException>(() => RelayedWrite.Read(Convert.FromHexString(bad)).IsStamped));
    }

    [Fact]
    public void Hint_requests_and_replies_match_their_golden_bytes()
    {
        var read = new HintReadRequest(Nodes[0], 9);
        Assert.Equal(read, HintReadRequest.Read(Golden($"{First} 0000000000000009", read.ToBytes())));
        Assert.Equal(HintReadRequest.Summary, HintReadRequest.Read(Golden("", HintReadRequest.Summary.ToBytes())));
        var forget = new HintForgetRequest(Nodes[0], 9);
        Assert.Equal(forget, HintForgetRequest.Read(Golden($"{First} 0000000000000009", forget.ToBytes())));

        var chunk = HintChunk.Read(Golden("01 0000000000000005 02 AABB", new HintChunk([new StoredHint(5, (byte[])[0xAA, 0xBB])], IsDamaged: true).ToBytes()));
        Assert.Equal((true, 5UL, "AABB"), (chunk.IsDamaged, chunk.Hints[0].Sequence, Convert.ToHexString(chunk.Hints[0].Record.Span)));

        HintsOfTarget[] summary = [new(Nodes[0], 1, 2, 3, 4)];
        Assert.Equal(summary, HintSummary.Read(Golden(
            $"{First} 0000000000000001 0000000000000002 0000000000000003 0000000000000004", new HintSummary(summary).ToBytes())).Targets);
    }

    /// <summary>Asserts that the written bytes equal the expected hex, and returns them.</summary>
    private static byte[] Golden(string bytes, byte[] written)
    {
        var golden = bytes.Replace(" ", "", StringComparison.Ordinal);
        Assert.Equal(golden, Convert.ToHexString(written));
        return Convert.FromHexString(golden);
    }
}
