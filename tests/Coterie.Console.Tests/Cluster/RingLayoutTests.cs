using Coterie.Host.Admin;
using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Tests.Cluster;

public sealed class RingLayoutTests
{
    [Fact]
    public void Adjacent_ranges_of_one_owner_form_one_arc_and_the_ring_wraps_to_the_first_token()
    {
        var ring = Assert.Single(RingLayout.Of(new RingReport("c", 1, [FakeSnapshots.Owner(1, "dc1", FakeSnapshots.Token(0.25), FakeSnapshots.Token(0.5)), FakeSnapshots.Owner(2, "dc1", FakeSnapshots.Token(0.75))])));

        Assert.Equal([new RingArc(FakeSnapshots.Id(1), 0, 0.5), new RingArc(FakeSnapshots.Id(2), 0.5, 0.75), new RingArc(FakeSnapshots.Id(1), 0.75, 1)], ring.Arcs);
        Assert.Equal([(FakeSnapshots.Id(1), 0.75), (FakeSnapshots.Id(2), 0.25)], ring.Owners.Select(static owner => (owner.Node, owner.Ownership)));
        Assert.Equal([[FakeSnapshots.Token(0.25), FakeSnapshots.Token(0.5)], [FakeSnapshots.Token(0.75)]], ring.Owners.Select(static owner => owner.Tokens));
    }

    [Fact]
    public void Each_data_centre_has_a_whole_ring_of_its_own()
    {
        var rings = RingLayout.Of(new RingReport("c", 1, [FakeSnapshots.Owner(1, "west", FakeSnapshots.Token(0.25)), FakeSnapshots.Owner(2, "east", FakeSnapshots.Token(0.5)), FakeSnapshots.Owner(3, "east", FakeSnapshots.Token(0.9))]));

        Assert.Equal(["east", "west"], rings.Select(static ring => ring.Datacenter));
        Assert.Equal(1, Assert.Single(rings[1].Owners).Ownership);
        Assert.Equal(0.6, rings[0].Owners[0].Ownership, 6);
    }

    [Fact]
    public void However_many_tokens_there_are_the_arcs_are_few_cover_the_ring_and_the_shares_stay_exact()
    {
        var random = new Random(7);
        var nodes = Enumerable.Range(1, 9).Select(i => FakeSnapshots.Owner(i, "dc1", [.. Enumerable.Range(0, 256).Select(_ =>
            random.NextInt64(long.MinValue, long.MaxValue).ToString(System.Globalization.CultureInfo.InvariantCulture))])).ToList();

        var ring = Assert.Single(RingLayout.Of(new RingReport("c", 1, nodes)));

        Assert.InRange(ring.Arcs.Count, 9, RingLayout.ArcsMax);
        Assert.Equal(0, ring.Arcs[0].From);
        Assert.Equal(1, ring.Arcs[^1].To);
        Assert.All(ring.Arcs.Zip(ring.Arcs.Skip(1)), static pair => Assert.Equal(pair.First.To, pair.Second.From));
        Assert.All(ring.Arcs.Zip(ring.Arcs.Skip(1)), static pair => Assert.NotEqual(pair.First.Node, pair.Second.Node));
        Assert.Equal(1, ring.Owners.Sum(static owner => owner.Ownership), 9);
    }

    [Fact]
    public void A_node_without_tokens_owns_nothing_and_invalid_tokens_are_skipped()
    {
        var ring = Assert.Single(RingLayout.Of(new RingReport("c", 1, [FakeSnapshots.Owner(1, "dc1"), FakeSnapshots.Owner(2, "dc1", "nonsense", "-5")])));

        Assert.Equal([0, 1], ring.Owners.Select(static owner => owner.Ownership));
        Assert.Equal([new RingArc(FakeSnapshots.Id(2), 0, 1)], ring.Arcs);
        Assert.Empty(Assert.Single(RingLayout.Of(new RingReport("c", 1, [FakeSnapshots.Owner(1, "dc1")]))).Arcs);
        Assert.Empty(RingLayout.Of(new RingReport("c", 1, [])));
    }
}
