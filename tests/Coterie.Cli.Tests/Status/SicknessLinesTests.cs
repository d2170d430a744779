using Coterie.Cli.Status;
using Coterie.Host.Admin;

namespace Coterie.Cli.Tests.Status;

public sealed class SicknessLinesTests
{
    private static readonly PeerReport Node = new("a", "dc1", "r1", "", "a:9042", "", true, null);
    private static readonly StatusReport Healthy = new("c", "1", 1, "a", 1, Ready: true, 5, 0, [Node]) { Sickness = [] };

    [Fact]
    public void A_sick_node_is_named_with_its_causes()
    {
        var report = Healthy with { Sickness = ["wrong clock", "slow disk"], ClockIsOff = true, ClockOffsetSeconds = -7200 };
        Assert.Equal(
            ["a:9042 is sick: wrong clock, slow disk", "a:9042 has a clock that is 7200.0 s behind the other nodes' clocks: correct it"],
            SicknessLines.Of(new NodeView(Node, report)));
    }

    [Fact]
    public void Heartbeats_give_the_cause_only_if_the_node_does_not_answer()
    {
        var heard = Node with { Sickness = ["bad network"] };
        Assert.Equal(["a:9042 is sick: bad network"], SicknessLines.Of(new NodeView(heard, null)));
        Assert.Empty(SicknessLines.Of(new NodeView(heard, Healthy)));
    }

    [Fact]
    public void Floors_in_the_future_are_named_with_the_remedy()
    {
        var line = Assert.Single(SicknessLines.Of(new NodeView(Node, Healthy with { FloorsAhead = 3 })));
        Assert.Matches("^a:9042 refuses writes to 3 tables because a wrong clock .* run coterie reset-floors$", line);
    }
}
