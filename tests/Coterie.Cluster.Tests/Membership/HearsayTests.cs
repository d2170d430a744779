using Coterie.Cluster.Membership;
using Coterie.Cluster.Tests.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Time;

namespace Coterie.Cluster.Tests.Membership;

/// <summary>Tests hearsay: the tables of last replies and epochs that members gossip to each other and merge.</summary>
public sealed class HearsayTests
{
    private static readonly NodeId One = TestNode.IdOf(1);
    private static readonly NodeId Two = TestNode.IdOf(2);
    private static readonly NodeId Three = TestNode.IdOf(3);
    private static readonly TimeSpan Start = TimeSpan.FromMinutes(10);
    private static readonly Epoch Now = new(7);

    [Fact]
    public void A_gossiped_reply_time_never_appears_more_recent_than_it_is()
    {
        var (one, two) = (Of(One), Of(Two));
        one.RecordReply(Three, Start);
        Assert.True(two.Join(one.ToBytes(Start + Seconds(1), Now, default), Start + Seconds(101), out _));
        Assert.InRange(two.LastAnswerOf(Three)!.Value, Start + Seconds(99.8), Start + Seconds(100));

        // Merging the table back must not change the first node's exact time.
        Assert.False(one.Join(two.ToBytes(Start + Seconds(101), Now, default), Start + Seconds(1), out _) && one.LastAnswerOf(Three) != Start);
        Assert.Equal(Start, one.LastAnswerOf(Three));
    }

    [Fact]
    public void Gossip_from_a_node_does_not_count_as_a_reply_from_it()
    {
        var two = Of(Two);
        two.Join(Of(One).ToBytes(Start, Now, default), Start, out _);
        Assert.Null(two.LastAnswerOf(One));
        Assert.Equal(Now, two.EpochOf(One));
    }

    [Fact]
    public void Neither_repeated_gossip_nor_a_later_reply_counts_as_a_change()
    {
        var (one, two) = (Of(One), Of(Two));
        one.RecordReply(Three, Start);
        Assert.True(two.Join(one.ToBytes(Start, Now, default), Start, out _));
        Assert.False(two.Join(one.ToBytes(Start, Now, default), Start, out _));
        one.RecordReply(Three, Start + Seconds(5));
        Assert.False(two.Join(one.ToBytes(Start + Seconds(5), Now, default), Start + Seconds(5), out _));
        Assert.True(two.LastAnswerOf(Three) > Start + Seconds(4));
    }

    [Fact]
    public void A_newer_metadata_epoch_is_gossiped_and_counts_as_a_change()
    {
        var (one, two, three) = (Of(One), Of(Two), Of(Three));
        two.Join(one.ToBytes(Start, Now, default), Start, out _);
        three.Join(two.ToBytes(Start, new Epoch(5), default), Start, out _);
        Assert.Equal(new Epoch(5), three.EpochOf(Two));
        Assert.Equal(new Epoch(5), three.EpochOf(One));
        Assert.True(three.Join(one.ToBytes(Start, Now, default), Start, out _));
        Assert.Equal(Now, three.EpochOf(One));
    }

    [Fact]
    public void Gossip_carries_the_highest_acknowledged_timestamp()
    {
        Of(Two).Join(Of(One).ToBytes(Start, Now, new WriteTimestamp(42)), Start, out var ceiling);
        Assert.Equal(42, ceiling.Microseconds);
    }

    [Fact]
    public void Each_liveness_change_is_reported_once()
    {
        var one = Of(One);
        Assert.Empty(one.Changed(Start, Seconds(10)));
        one.RecordReply(Three, Start);
        Assert.Equal([Three], one.Changed(Start + Seconds(1), Seconds(10)));
        Assert.Empty(one.Changed(Start + Seconds(2), Seconds(10)));
        Assert.Equal([Three], one.Changed(Start + Seconds(10), Seconds(10)));
        one.DiscountPause(Seconds(5));
        Assert.Equal([Three], one.Changed(Start + Seconds(10), Seconds(10)));
    }

    [Fact]
    public void A_table_for_another_member_list_is_ignored_and_a_malformed_one_is_refused()
    {
        var two = new Hearsay(Two);
        two.Follow(Members(2));
        var one = Of(One);
        one.RecordReply(Two, Start);
        Assert.False(two.Join(one.ToBytes(Start, Now, default), Start, out _));
        Assert.Null(two.EpochOf(One));
        Assert.Throws<MalformedDataException>(() => two.Join([1, 2, 3], Start, out _));
        Assert.Throws<MalformedDataException>(() => two.Join(new byte[Hearsay.HeaderBytes + 3], Start, out _));
    }

    [Fact]
    public void The_gossip_table_has_the_documented_format()
    {
        var one = Of(One);
        one.RecordReply(Two, Start);
        var bytes = one.ToBytes(Start + Seconds(1), Now, new WriteTimestamp(0x0102));
        Assert.Equal("0000000000000007" + "0000000000000102" + "FF0BFF" + "00FFFF", Convert.ToHexString(bytes.AsSpan(8)));
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    private static Hearsay Of(NodeId node)
    {
        var hearsay = new Hearsay(node);
        hearsay.Follow(Members(3));
        return hearsay;
    }

    private static ClusterMetadata Members(int count)
    {
        var nodes = Enumerable.Range(1, count)
            .Select(static number => new NodeInfo(TestNode.IdOf(number), TestNode.AddressOf(number), TestNode.AddressOf(number),
            TestNode.AddressOf(number), "dc1", "r1", []));
        return ClusterMetadata.Empty with { Nodes = ClusterMetadata.Empty.Nodes.AddRange(nodes.Select(static node => KeyValuePair.Create(node.Id, node))) };
    }
}
