using Coterie.Cli.Members;
using Coterie.Cli.Status;
using Coterie.Host.Admin;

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

    [Theory]
    [InlineData(320.0, "before 2030-01-01 11:54:40Z are here")]
    [InlineData(null, "It is unknown")]
    public void A_takeover_says_from_which_time_writes_may_be_lost(double? second, string expected) => Assert.Contains(
        expected,
        TakeOverLosses.Since([Report(1, 300), Report(2, second)], [Peers[2]], new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero)),
        StringComparison.Ordinal);

    private static PeerReport Peer(int number, string region, bool isUp) =>
        new($"n{number}", region, "rack1", "", $"127.0.0.{number}:9042", $"127.0.0.{number}:9180", isUp, null);

    private static StatusReport Report(int number, double? ofWest) => new("dev", "c", 1, $"n{number}", 7, true, 1, 1, Peers)
    {
        Tables = [new TableReport("shop", "cart", []) { Bounds = [new($"n{3 - number}", 20), new("n3", ofWest)] }],
    };
}
