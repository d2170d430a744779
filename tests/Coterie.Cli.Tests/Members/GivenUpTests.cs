using Coterie.Cli.Members;
using Coterie.Host.Admin;
using static Coterie.Cli.Tests.Status.TestViews;

namespace Coterie.Cli.Tests.Members;

public sealed class GivenUpTests
{
    [Fact]
    public void Copies_count_only_on_nodes_that_report_complete_data()
    {
        var answer = new RemoveNodeAnswer(false, ["shop.once"], [new FewerCopies("shop.cart", 2, 3)]);

        var lines = RemovalLosses.Describe(answer, [Up("10.0.0.1", 0), Up("10.0.0.2", incomplete: 4), Down("10.0.0.3")]).ToList();

        Assert.Equal(5, lines.Count);
        Assert.StartsWith("writes to shop.cart that only 2 of 3 replicas have acknowledged", lines[1], StringComparison.Ordinal);
        Assert.Equal("rows of shop.once: some have no copy on any other node", lines[2]);
        Assert.StartsWith("rows whose only other copy is on 10.0.0.3:9042, if that node is lost too", lines[3], StringComparison.Ordinal);
        Assert.StartsWith("rows whose only other copy should be on 10.0.0.2:9042: it has lost data", lines[4], StringComparison.Ordinal);
    }
}
