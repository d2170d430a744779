using Coterie.Cli.Members;
using Coterie.Cli.Status;
using Coterie.Host.Admin;

namespace Coterie.Cli.Tests.Members;

public sealed class GivenUpTests
{
    [Fact]
    public void Copies_count_only_on_nodes_that_report_complete_data()
    {
        var answer = new RemoveNodeAnswer(false, ["shop.once"], [new FewerCopies("shop.cart", 2, 3)]);

        var lines = RemovalLosses.Describe(answer, [View(1, incomplete: 0), View(2, incomplete: 4), View(3, incomplete: null)]).ToList();

        Assert.Equal(5, lines.Count);
        Assert.StartsWith("writes to shop.cart that only 2 of 3 replicas have acknowledged", lines[1], StringComparison.Ordinal);
        Assert.Equal("rows of shop.once: some have no copy on any other node", lines[2]);
        Assert.StartsWith("rows whose only other copy is on 10.0.0.3:9042, if that node is lost too", lines[3], StringComparison.Ordinal);
        Assert.StartsWith("rows whose only other copy should be on 10.0.0.2:9042: it has lost data", lines[4], StringComparison.Ordinal);
    }

    /// <param name="incomplete">Null if the node does not answer.</param>
    private static NodeView View(int number, int? incomplete)
    {
        var node = new PeerReport($"{number}", "dc1", "rack1", "", $"10.0.0.{number}:9042", "", incomplete is not null, null);
        return new NodeView(node, incomplete is { } count ? new StatusReport("test", "", 1, node.Id, 1, true, 1, 1, [node]) { Incomplete = count } : null);
    }
}
