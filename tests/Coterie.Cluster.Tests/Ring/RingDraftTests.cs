using Coterie.Cluster.Ring;
using Coterie.Cluster.Ring.Moves;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using static Coterie.Cluster.Tests.Ring.TestNodes;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>Tests the shares that a draft computes, and where it lets tokens go. Its node indexes start at 0.</summary>
public sealed class RingDraftTests
{
    private const long Quarter = 1L << 62;
    private const long Sixteenth = 1L << 60;

    /// <summary>Two racks of two nodes, which are neighbours on the ring.</summary>
    private static readonly NodeInfo[] Uneven =
        [Node(1, tokens: -Quarter), Node(2, tokens: 0), Node(3, "dc1", "r2", Sixteenth), Node(4, "dc1", "r2", Quarter)];

    [Fact]
    public void A_single_token_owns_the_whole_ring() => Assert.Equal(1, new RingDraft([Node(1, tokens: 7)]).Owned(0));

    [Theory]
    [InlineData(7, 8)]
    [InlineData(long.MinValue, long.MinValue + 1)]
    public void A_token_that_is_taken_or_is_the_start_of_the_ring_gives_way_to_the_next(long asked, long given) =>
        Assert.Equal(given, new RingDraft([Node(1, tokens: 7), Node(2, tokens: Quarter)]).Put(new Token(asked), 1).Value);

    [Fact]
    public void A_node_that_is_not_on_the_ring_yet_has_no_fair_share()
    {
        var ring = new RingDraft([Node(1, tokens: -Quarter), Node(2, tokens: Quarter), Node(3)]);
        Assert.Equal((0.0, 0.0), (ring.Imbalance(), ring.Distance(2)));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Shares_on_two_racks_agree_with_the_placement(int factor)
    {
        var rule = RackRule(new RingDraft(Uneven), factor);
        var owned = ReplicaMap.Create(Uneven, TestStrategies.Topology(("dc1", factor)), "dc1").Ownership();
        Assert.All(Uneven, (node, index) => Assert.Equal(owned[node.Id], rule.Shares[index], 9));
    }

    [Fact]
    public void Nodes_of_equal_racks_have_the_same_fair_share() =>
        Assert.All(RackRule(new RingDraft(Uneven), 3).Fair, static fair => Assert.Equal(0.75, fair, 9));

    [Fact]
    public void Shifting_tokens_keeps_the_shares_up_to_date()
    {
        var ring = new RingDraft(Uneven);
        Assert.True(ring.Slide(ring.Slides(onlyNew: false), 0, 0, 1) > 0);
        var tracked = ring.Unevenness();
        ring.Measure();
        Assert.Equal(ring.Unevenness(), tracked, 9);
    }

    [Fact]
    public void The_only_node_of_a_rack_is_not_overloaded_by_the_replicas_that_its_rack_must_have() =>
        Assert.Equal(0, new RingDraft(TokenAllocation.Even([Node(1), Node(2), Node(3, rack: "r2")])).Distance(2), 9);

    [Fact]
    public void With_one_replica_a_node_is_compared_with_those_of_larger_racks_and_machines()
    {
        var (first, second, withHalf) = (Node(1, tokens: -Quarter), Node(2, tokens: long.MaxValue), Node(3, tokens: Quarter));
        Assert.Equal(0.5, new RingDraft([first, second, withHalf with { Rack = "r2" }]).Distance(2), 9);
        Assert.Equal(0.5, new RingDraft([first, second with { Machine = first.Id }, withHalf]).Distance(2), 9);
    }

    [Theory]
    [InlineData(Quarter, 0)]
    [InlineData(0, 100)]
    public void No_token_shifts_for_no_gain_or_for_less_than_is_asked(long token, double worth)
    {
        var ring = new RingDraft([Node(1, tokens: -Quarter), Node(2, tokens: token)]);
        var before = ring.Save();
        Assert.Equal(0, ring.Slide(ring.Slides(onlyNew: false), 0, worth, 1));
        Assert.Equal(before, ring.Save());
    }

    [Fact]
    public void Shifting_the_token_of_a_new_node_does_not_count_against_the_limit()
    {
        var ring = WithNewNode(old: -Quarter, added: Sixteenth - Quarter);
        Assert.Equal(0, ring.Slide(ring.Slides(onlyNew: true), 0, 0, limit: 0.001));
        Assert.Equal(0.5, ring.Owned(1), 9);
    }

    [Fact]
    public void No_token_shifts_onto_the_start_of_the_ring()
    {
        var ring = WithNewNode(old: 0, added: long.MinValue + Sixteenth);
        ring.Slide(ring.Slides(onlyNew: true), 0, 0, 1);
        Assert.NotEqual(Token.Minimum, Assert.Single(ring.TokensOf(1)));
    }

    private static RingDraft.Rule RackRule(RingDraft ring, int factor) => ring.Slides(onlyNew: false)
        .SelectMany(static slide => slide).Select(static one => one.Rule).First(rule => rule.HasRacks && rule.Factor == factor);

    private static RingDraft WithNewNode(long old, long added)
    {
        var ring = new RingDraft([Node(1, tokens: old), Node(2)]);
        ring.Admit(1);
        ring.Put(new Token(added), 1);
        ring.Measure();
        return ring;
    }
}
