using Coterie.Replica.Stores;

namespace Coterie.Host.Tests.Findings;

public sealed class OldDiskFindingsTests
{
    [Theory]
    [InlineData(null, "^Start the nodes that are down, and keep this store")]
    [InlineData(nameof(StoreHoldKind.Old), "^Start the nodes that are down, and keep this store")]
    [InlineData(nameof(StoreHoldKind.OldAndReplaceable), "^To give up the writes that only it has, .* move its `store` away")]
    [InlineData(nameof(StoreHoldKind.Abandoned), "^If the rollback was intended, .* same snapshot.* a mistake, .*keep that store")]
    [InlineData(nameof(StoreHoldKind.Disputed), "^Move no store away until")]
    public void A_store_is_to_be_moved_away_only_if_the_others_are_better(string? kind, string advice)
    {
        var cluster = new FakeCluster().Change(1, report => report with { Serving = false, OldDisk = true, OldDiskKind = kind });

        Assert.Matches(advice, Assert.Single(cluster.Survey.Findings()).Next);
    }

    [Fact]
    public void A_node_that_serves_reports_its_dispute() => Assert.StartsWith(
        "node1 exchanges nothing with node3: their stores contradict each other",
        Assert.Single(new FakeCluster().Change(1, static report => report with { Serving = true, DisputedWith = ["id3"] }).Headlines),
        StringComparison.Ordinal);

    [Fact]
    public void A_disk_that_fills_up_names_the_stores_that_were_set_aside()
    {
        var cluster = new FakeCluster().Change(1, static r => r with { Disk = "nearly full", StoresSetAside = ["/d/store.old-1"] });

        var finding = Assert.Single(cluster.Survey.Findings());
        Assert.StartsWith("Earlier stores take space: /d/store.old-1.", finding.Next, StringComparison.Ordinal);
        Assert.DoesNotContain("Dropped tables cannot", finding.Effect, StringComparison.Ordinal);
    }
}
