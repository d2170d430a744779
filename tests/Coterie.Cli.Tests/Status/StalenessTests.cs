using Coterie.Cli.Members;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cli.Tests.Status;

/// <summary>Two nodes in the east report their bounds, while the only node in the west is down.</summary>
public sealed class StalenessTests
{
    private static readonly PeerReport[] Peers = [Peer(1, "east", isUp: true), Peer(2, "east", isUp: true), Peer(3, "west", isUp: false)];

    [Fact]
    public void A_region_has_the_bound_of_its_stalest_node_and_names_the_peer_that_it_waits_for()
    {
        NodeView[] views = [new(Peers[0], Report(1, 300)), new(Peers[1], Report(2, 320)), new(Peers[2], null)];

        var region = Assert.Single(Assert.Single(TableStaleness.Of(views, static node => node.Id)).Regions);

        Assert.Equal(("east", 320), (region.Datacenter, region.Seconds));
        Assert.Equal("n2 5min 20s (waits for n3), n1 5min 0s (waits for n3)", region.DescribeNodes());
    }

    /// <summary>Both survivors are in group a with the lost node, and only the second is in group b.</summary>
    [Theory]
    [InlineData(320.0, 10.0, "before 2030-01-01 11:55:00Z are here")]
    [InlineData(null, 10.0, "before 2030-01-01 11:55:00Z are here")]
    [InlineData(20.0, 400.0, "before 2030-01-01 11:53:20Z are here")]
    [InlineData(20.0, null, "It is unknown")]
    public void A_takeover_names_the_time_that_the_best_survivor_of_every_group_has(double? ofA, double? ofB, string expected) =>
        Assert.Contains(
            expected,
            Since(RecoveryReport.None, new([new("a", "n3", 300), new("a", "n2", 900)]), new([new("a", "n3", ofA), new("b", "n3", ofB)])),
            StringComparison.Ordinal);

    [Fact]
    public void A_takeover_names_no_time_if_a_survivor_is_silent_or_a_disk_was_emptied()
    {
        StalenessReport known = new([new("a", "n3", 5)]);

        Assert.StartsWith("It is unknown", Since(RecoveryReport.None, known, null), StringComparison.Ordinal);
        Assert.StartsWith("It is unknown", Since(RecoveryReport.None with { Unfenced = ["n2"] }, known), StringComparison.Ordinal);
    }

    private static string? Since(RecoveryReport report, params StalenessReport?[] survivors) =>
        TakeOverLosses.Since(report, survivors, [Peers[2]], new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero));

    private static PeerReport Peer(int number, string region, bool isUp) =>
        new($"n{number}", region, "rack1", "", $"127.0.0.{number}:9042", $"127.0.0.{number}:9180", isUp, null);

    private static StatusReport Report(int number, double? ofWest) => new("dev", "c", 1, $"n{number}", 7, true, 1, 1, Peers)
    {
        Tables = [new TableReport("shop", "cart", []) { Bounds = [new($"n{3 - number}", 20), new("n3", ofWest)] }],
    };
}
