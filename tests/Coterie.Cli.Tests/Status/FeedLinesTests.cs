using System.Text.Json;
using Coterie.Cli.Status;
using Coterie.Host.Admin;

namespace Coterie.Cli.Tests.Status;

public sealed class FeedLinesTests
{
    private static readonly PeerReport Node = new("a", "dc1", "r1", "", "a:9042", "", true, null);

    [Fact]
    public void Only_feeds_that_are_behind_get_a_line()
    {
        var report = new StatusReport("c", "1", 1, "a", 1, Ready: true, 5, 0, [Node])
        {
            Feeds = [new("shop", "idle", 0, 0), new("shop", "busy", 40, 0.02), new("shop", "orders", 1200, 200.5), new("shop", "carts", 1, 3)],
        };
        Assert.Equal(
            [
                "a:9042 has 1200 writes to shop.orders that the table's change feed does not show yet, the oldest 3min 20s old",
                "a:9042 has 1 write to shop.carts that the table's change feed does not show yet, the oldest 3s old",
            ],
            FeedLines.Of([new NodeView(Node, report)]));
    }

    [Fact]
    public void A_node_that_is_older_or_does_not_answer_gets_no_line()
    {
        var older = JsonSerializer.Deserialize("""{"cluster":"c","node":"a","ready":true,"nodes":[]}""", AdminJson.Default.StatusReport);
        Assert.Empty(FeedLines.Of([new NodeView(Node, older), new NodeView(Node, null)]));
    }
}
