using Coterie.Model.Feeds;
using Coterie.Model.Ids;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Wire;

namespace Coterie.Model.Tests.Items;

/// <summary>Checks the bytes of streams against docs/formats.md.</summary>
public sealed class StreamFormatTests
{
    private const string Head = "00000007 0000000000000001 0000000000000002 0001 61";
    private const string Entries = "01 10 03 020A02 00";

    [Fact]
    public void A_record_and_its_mutation_match_their_golden_bytes()
    {
        var key = new Item(new() { ["k"] = ItemValue.Of("a") });
        var change = ItemChange.Of(key, new Item(new(key.Attributes) { ["v"] = ItemValue.Of("b") }), StoredItem.Expired, StreamImages.Old | StreamImages.New)!;
        var record = $"04 01 016B {(byte)ItemKind.S:X2} 0161 01 01 0176 {(byte)ItemKind.S:X2} 0162 00";
        Assert.Equal(Bytes(record), change.ToBytes());

        var mutation = AttachedRecords.Attach(Bytes($"01 {Head} {Entries}"), new FeedMark(new StorageId(8), Guid.Empty), [change.ToBytes(), change.ToBytes()]);
        Assert.Equal(Bytes($"04 {Head} 00000008 {Guid.Empty:N} 21 02 0F {record} 0F {record} {Entries}"), mutation.Span);
        Assert.Equal(2, FeedRecords.CountOf(mutation.Span));
        Assert.Equal([change, change], AttachedRecords.Of(mutation).Select(ItemChange.Read));
    }

    [Fact]
    public void Streams_follow_the_indexes_of_their_table_and_need_level_9()
    {
        var closed = new ItemStream(DateTimeOffset.FromUnixTimeMilliseconds(1), StreamImages.Old)
        {
            Feed = new FeedOptions(IsOn: false, Shards: 1, KeepSeconds: 60) { Id = new StorageId(8) },
            SettledAt = DateTimeOffset.FromUnixTimeMilliseconds(2),
            Ends = [5],
        };
        var table = new ItemTable("orders", DateTimeOffset.UnixEpoch) { Streams = [closed, new ItemStream(DateTimeOffset.FromUnixTimeMilliseconds(3), StreamImages.New)] };
        var change = new ChangeItemTable(ItemSchema.Keyspace, "orders", Guid.Empty, table);
        var bytes = MetadataCodec.Encode(change);

        var streams = Bytes("00000002 0000000000000001 02 00 0001 0000003C 00000008 01 0000000000000002 0000000000000005 0000000000000003 01 01 0004 00015180 00000000 00");
        Assert.Equal(streams, bytes[^streams.Length..]);
        Assert.Equal(bytes, MetadataCodec.Encode(MetadataCodec.DecodeChange(bytes)));
        Assert.Equal(new(9), change.LeastLevel);
    }

    private static byte[] Bytes(string hex) => Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
}
