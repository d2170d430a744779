using Coterie.Cli.Repair;

namespace Coterie.Cli.Tests.Repair;

public sealed class RepairOutputTests
{
    [Theory]
    [InlineData(10, true)]
    [InlineData(11, false)]
    [InlineData(null, false)]
    public void A_repair_that_compared_nothing_names_the_format_level_if_that_is_too_low(int? level, bool isNamed) =>
        Assert.Equal(isNamed, RepairOutput.NothingCompared(level).Contains("need format level 11", StringComparison.Ordinal));
}
