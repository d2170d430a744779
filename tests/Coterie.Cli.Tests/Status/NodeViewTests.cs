using Coterie.Cli.Status;
using Coterie.Host.Admin;

namespace Coterie.Cli.Tests.Status;

public sealed class NodeViewTests
{
    private readonly List<string> _asked = [];

    [Fact]
    public async Task Reports_show_a_failure_that_was_detected_during_the_wait_for_the_failed_node()
    {
        var views = await NodeView.AllAsync(Report("a", seesLastUp: true), FetchAsync);

        Assert.Equal([false, false, null], views.Select(static view => view.Report?.Nodes[^1].Up));
        Assert.Single(_asked, "c");
    }

    [Fact]
    public async Task No_node_is_asked_twice_if_the_failure_was_known()
    {
        await NodeView.AllAsync(Report("a", seesLastUp: false), FetchAsync);

        Assert.Equal(["b", "c"], _asked);
    }

    private static StatusReport Report(string node, bool seesLastUp) =>
        new("shop", "1", 7, node, 1, Ready: true, UptimeSeconds: 60, 0, [Peer("a", true), Peer("b", true), Peer("c", seesLastUp)]);

    private static PeerReport Peer(string id, bool isUp) => new(id, "dc1", "r1", "", "", "", isUp, null);

    /// <summary>Node c is frozen. The others detect that while the request to it times out.</summary>
    private Task<StatusReport?> FetchAsync(PeerReport node)
    {
        _asked.Add(node.Id);
        return Task.FromResult(node.Id == "c" ? null : Report(node.Id, seesLastUp: !_asked.Contains("c")));
    }
}
