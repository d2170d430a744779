using Coterie.Cli.Members;
using static Coterie.Cli.Tests.Status.TestViews;

namespace Coterie.Cli.Tests.Members;

public sealed class ShrinkWaitTests
{
    private const string Waiting = "Waiting until a:9042 (a) has recovered the data it lost";

    [Fact]
    public void A_node_that_is_down_causes_no_wait_by_itself() => Assert.Null(ShrinkCommand.DescribeWait([Up("a", 0), Down("b")]));

    [Fact]
    public void A_recovery_causes_a_wait() => Assert.Equal(Waiting, ShrinkCommand.DescribeWait([Up("a", 1), Up("b", 0)]));

    [Fact]
    public void The_wait_names_a_node_that_is_down_and_the_way_out()
    {
        var wait = ShrinkCommand.DescribeWait([Up("a", 1), Down("b")]);

        Assert.StartsWith($"{Waiting}. That may need b:9042 (b), which is down.", wait, StringComparison.Ordinal);
        Assert.Contains("without this hook", wait, StringComparison.Ordinal);
    }
}
