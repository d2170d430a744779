using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Tests.Checkers;

[Quick]
public sealed class OrderedBatchHistoryTests
{
    [Theory]
    [InlineData("a x c", "a b", "b c", null)]
    [InlineData("a", "a", "", null)]
    [InlineData("a c", "a b", "b", "is torn")]
    [InlineData("c", "b", "b c", "was promised")]
    [InlineData("c a", "a b", "b c", "no one order")]
    public void Three_overlapping_batches_must_be_atomic_and_in_one_order(string first, string second, string third, string? wrong)
    {
        var history = new OrderedBatchHistory();
        history.Begin("a", [0, 1]).IsPromised = true;
        history.Begin("b", [1, 2]);
        history.Begin("c", [2, 0]);

        var found = history.Check([first.Split(' '), second.Split(' '), third.Split(' ')]);

        Assert.True(wrong is null ? found is null : found?.Contains(wrong, StringComparison.Ordinal), found);
    }
}
