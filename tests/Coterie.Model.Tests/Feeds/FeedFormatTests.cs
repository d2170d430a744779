using System.Buffers;
using Coterie.Model.Feeds;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;
using Coterie.Model.Wire;

namespace Coterie.Model.Tests.Feeds;

/// <summary>Checks the bytes of feeds against docs/formats.md.</summary>
public sealed class FeedFormatTests
{
    private const string Id = "00000000000040008000000000000009";

    /// <summary>Deletes the partition <c>61</c> of table 7 at timestamp 5, and is marked for feed 8.</summary>
    private const string Mutation = $"03 00000007 0000000000000001 0000000000000002 0001 61 00000008 {Id} 01 10 03 020A02 00";
    private const string PendingKey = "00000008 8000000000000001 61 0001 40 40 8000000000000005 40 40000000000000008000000000000009";

    [Fact]
    public void A_marked_mutation_and_its_pending_row_match_their_golden_bytes()
    {
        var (mutation, key, row) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var mark = new FeedMark(new StorageId(8), Guid.Parse(Id));
        var writer = new MutationWriter(mutation, new StorageId(7), new Token(1), new CreationTime(2), "a"u8, mark);
        writer.Entry([0x10], Bytes("020A02"));
        writer.Finish();
        Assert.Equal(Bytes(Mutation), mutation.WrittenSpan);

        var reader = new MutationReader(mutation.WrittenSpan);
        PendingRow.WriteKey(reader, reader.Mark!.Value, key);
        PendingRow.WriteRow(reader, row);
        Assert.Equal(Bytes(PendingKey), key.WrittenSpan);
        Assert.Equal(Bytes($"00 00 10 02 33 {Mutation}"), row.WrittenSpan);
    }

    [Fact]
    public void A_batch_and_the_keys_of_the_log_match_their_golden_bytes()
    {
        var bytes = new FeedBatch(1, 2, 9, 10, []).Next([Bytes(Mutation)], nowSeconds: 4, keepSeconds: 7).ToBytes();
        Assert.Equal(Bytes($"01 0000000000000003 0000000000000003 0000000000000009 000000000000000B 33 {Mutation}"), bytes);
        Assert.Equal(bytes, FeedBatch.Read(bytes).ToBytes());
        Assert.Equal(Bytes("0004 00000002 00 0008 FFFFFFFFFFFFFFFF 00"), FeedLogKeys.HeadOf(2).Span);
        Assert.Equal([0, 1], new long[] { 16_384, 16_385 }.Select(FeedLogKeys.SegmentOf));
    }

    [Fact]
    public void A_rollback_and_its_offset_match_their_golden_bytes()
    {
        var bytes = MetadataCodec.Encode(new BreakFeeds([(new StorageId(8), 6)], DateTimeOffset.FromUnixTimeMilliseconds(9)));
        Assert.Equal(Bytes("01 18 0000000000000009 01 00000008 0000000000000006"), bytes);
        Assert.Equal(bytes, MetadataCodec.Encode(MetadataCodec.DecodeChange(bytes)));

        var option = new ArrayBufferWriter<byte>();
        new FeedOptions(IsOn: true, 2, 3) { Id = new(4), Period = 5, Offset = 6 }.Write(option);
        Assert.Equal(Bytes("07 0002 00000003 00000004 00000005 0000000000000006"), option.WrittenSpan);
        var reader = new ByteReader(option.WrittenSpan);
        Assert.Equal(6, FeedOptions.Read(ref reader).Offset);
    }

    [Fact]
    public void An_answer_about_pending_writes_matches_its_golden_bytes()
    {
        var bytes = new FeedCheckReply([FeedCheckReply.Applied, new CreationTime(2)]).ToBytes();
        Assert.Equal(Bytes("7FFFFFFFFFFFFFFF 0000000000000002"), bytes);
        Assert.Equal(bytes, FeedCheckReply.Read(bytes, rows: 2).ToBytes());
        Assert.Throws<MalformedDataException>(() => FeedCheckReply.Read(bytes, rows: 1));
    }

    [Fact]
    public void A_break_and_the_periods_match_their_golden_bytes()
    {
        var bytes = new FeedBatch(1, 2, 9, 10, []).Next([], nowSeconds: 4, keepSeconds: 7).WithBreak(5).ToBytes();
        Assert.Equal(Bytes("02 0000000000000003 0000000000000003 0000000000000009 000000000000000B 00000005 01"), bytes);
        Assert.Equal(bytes, FeedBatch.Read(bytes).ToBytes());
        Assert.Equal(Guid.Parse("00000000000080008000000000000005"), FeedMark.Of(default, 5, Guid.Parse(Id)).Write);

        var option = new ArrayBufferWriter<byte>();
        new FeedOptions(IsOn: true, 2, 3) { Id = new(4), Period = 5 }.Write(option);
        Assert.Equal(Bytes("03 0002 00000003 00000004 00000005"), option.WrittenSpan);
    }

    /// <summary>The shard is in period 1, and has two numbers.</summary>
    [Theory]
    [InlineData("3-4", 1, 1, 1)]
    [InlineData("3-3", 1, 1, 2)]
    [InlineData("break 3", 2, 2, 1)]
    [InlineData("3-4, break 5", 1, 0, 1)]
    public void A_break_precedes_a_later_period_and_follows_a_late_write(string rows, int period, params int[] periods)
    {
        var ids = periods.Select(static one => FeedMark.Of(default, one, Guid.Parse(Id)).Write.ToString("N"));
        var head = new FeedBatch(1, 1, 9, 10, []).WithBreak(1);

        var batch = head.Next([.. ids.Select(static id => Bytes(Mutation.Replace(Id, id, StringComparison.Ordinal)))], 4, 7);

        var found = batch.Rows().Select(static row => row.EndsWithBreak ? $"break {row.First}" : $"{row.First}-{row.Last}");
        Assert.Equal((rows, period), (string.Join(", ", found), batch.Period));
    }

    [Fact]
    public void An_offer_matches_its_golden_bytes_and_names_only_pending_rows_of_its_feed()
    {
        var offer = new FeedOffer(new StorageId(8), 2, [(Bytes(PendingKey), 56)]);
        Assert.Equal(Bytes($"00000008 0002 01 2A {PendingKey} 38"), offer.ToBytes());
        Assert.Equal(offer.ToBytes(), FeedOffer.Read(offer.ToBytes()).ToBytes());
        Assert.Throws<MalformedDataException>(() => FeedOffer.Read((offer with { Feed = new StorageId(7) }).ToBytes()));
    }

    [Fact]
    public void The_option_follows_the_other_options_of_a_table()
    {
        var change = new CreateTable(FeedOf(shards: 3).Table, IfNotExists: false);
        Assert.EndsWith("01" + "0003" + "0000003C" + "00000008", Convert.ToHexString(MetadataCodec.Encode(change)), StringComparison.Ordinal);
        Assert.Equal(new(9), change.LeastLevel);
    }

    [Fact]
    public void The_shards_of_a_feed_divide_the_tokens_without_gaps()
    {
        foreach (var feed in Enumerable.Range(1, Limits.FeedShardsMax).Select(FeedOf))
        {
            var last = Token.Minimum;
            for (var shard = 0; shard < feed.Options.Shards; shard++)
            {
                Assert.Equal(last, feed.TokensOf(shard).After);
                Assert.Equal(shard, feed.ShardOf(new Token(last.Value + 1)));
                Assert.Equal(shard, feed.ShardOf(last = feed.TokensOf(shard).Last));
            }

            Assert.Equal(long.MaxValue, last.Value);
        }
    }

    private static Feed FeedOf(int shards) => new TableSchema(
        "k", "t", Guid.Empty, new StorageId(7), [new ColumnSchema("p", ColumnKind.PartitionKey, NativeType.Text, 0, false, default)],
        new TableOptions { Feed = new FeedOptions(IsOn: true, shards, KeepSeconds: 60) { Id = new StorageId(8) } }).Feed!;

    private static byte[] Bytes(string hex) => Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
}
