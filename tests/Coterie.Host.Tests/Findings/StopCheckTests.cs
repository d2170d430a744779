using Coterie.Host.Admin;

namespace Coterie.Host.Tests.Findings;

public sealed class StopCheckTests
{
    private const string ShopFails = "Requests at QUORUM to shop would fail";

    [Fact]
    public void Any_node_of_a_healthy_cluster_can_be_stopped_and_so_can_one_that_is_down_or_is_the_sick_one()
    {
        Assert.Empty(new FakeCluster().ReasonsNotToStop(1));
        Assert.Empty(new FakeCluster().Kill(2).ReasonsNotToStop(2));
        Assert.Empty(new FakeCluster().Change(1, static report => report with { Sickness = ["slow disk"] }).ReasonsNotToStop(1));
    }

    [Fact]
    public void A_minority_cannot_know_that_a_node_is_down() => Assert.Equal(
        ["The effect is not known: most nodes cannot be reached, and may still be serving"],
        new FakeCluster().Kill(2, 3).ReasonsNotToStop(2));

    [Fact]
    public void No_node_can_be_stopped_while_another_replica_cannot_be_relied_on()
    {
        Assert.Equal(
            [$"{ShopFails}: node2 is down", "Changes of the schema, the roles and the members would fail: node2 is down"],
            new FakeCluster().Kill(2).ReasonsNotToStop(1));
        Assert.Equal($"{ShopFails}: node2 does not answer", new FakeCluster().Silence(2).ReasonsNotToStop(1)[0]);
        Assert.Equal($"{ShopFails}: node2 has a full disk", With(static report => report with { Disk = "full" }));
        Assert.Equal($"{ShopFails}: node2 is sick", With(static report => report with { Sickness = ["bad network"] }));
        Assert.Equal($"{ShopFails}: node2 has a slow disk", With(static report => report with { IsDiskTooSlow = true }));
        Assert.Equal($"{ShopFails}: node2 is starting", With(static report => report with { Serving = false }));
        Assert.Equal($"{ShopFails}: node2 is recovering lost data", With(static report => report with { Incomplete = 1 }));
        Assert.Equal($"{ShopFails}: node2 is recovering lost data", With(static report => report with { RecoversVotes = true }));
        Assert.Equal($"{ShopFails}: node2 refuses writes", With(static report => report with { FloorsAhead = 1 }));

        static string With(Func<StatusReport, StatusReport> change) => new FakeCluster().Change(2, change).ReasonsNotToStop(1)[0];
    }

    [Fact]
    public void A_node_that_shares_no_keys_with_the_dead_one_can_be_stopped()
    {
        Assert.Empty(new FakeCluster(7).Kill(1).ReasonsNotToStop(4));
        Assert.Equal([$"{ShopFails}: node1 is down"], new FakeCluster(7).Kill(1).ReasonsNotToStop(3));
    }

    [Fact]
    public void Two_copies_leave_no_node_to_spare() =>
        Assert.Equal($"{ShopFails}: a quorum needs 2 of 2 nodes", new FakeCluster(2).ReasonsNotToStop(1)[0]);

    [Fact]
    public void A_rolling_restart_waits_for_the_hints_of_the_last_node()
    {
        var cluster = new FakeCluster().ChangePeer(2, static peer => peer with { Hints = new HintsReport(9, 900, 30) });

        Assert.EndsWith("hints are still waiting for node2", Assert.Single(cluster.ReasonsNotToStop(1)), StringComparison.Ordinal);
        Assert.Empty(cluster.ReasonsNotToStop(2));
    }

    [Fact]
    public void A_move_or_an_unknown_placement_means_no()
    {
        Assert.Single(new FakeCluster().ChangeAll(static report => report with { Moving = new("Filling", 2, 1) }).ReasonsNotToStop(1));
        Assert.Single(new FakeCluster { Placement = null }.ReasonsNotToStop(1));
    }
}
