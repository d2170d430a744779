using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Tests.Checkers;

/// <summary>Unlogged batch histories that the checker must reject, and valid ones that it must accept.</summary>
[Quick]
public sealed class UnloggedBatchHistoryTests
{
    [Theory]
    [InlineData(BatchEnding.Acknowledged, 2, 2)]
    [InlineData(BatchEnding.Unknown, 2, 0)]
    [InlineData(BatchEnding.NotApplied, 0, 0)]
    public void A_valid_batch_outcome_passes(BatchEnding ending, int first, int second) => Assert.Null(Check(ending, first, second));

    [Theory]
    [InlineData(BatchEnding.Acknowledged, 2, 0, "was acknowledged")]
    [InlineData(BatchEnding.NotApplied, 2, 0, "was said not to have been applied")]
    [InlineData(BatchEnding.Unknown, 1, 2, "shows 1 of its 2 rows in partition 7")]
    public void An_invalid_batch_outcome_is_found(BatchEnding ending, int first, int second, string wrong) =>
        Assert.Contains(wrong, Check(ending, first, second), StringComparison.Ordinal);

    private static string? Check(BatchEnding ending, int first, int second)
    {
        var history = new UnloggedBatchHistory();
        var batch = history.Begin([7, 8], rows: 2);
        batch.Ending = ending;
        return history.Check(new Dictionary<(int, int), int> { [(batch.Number, 7)] = first, [(batch.Number, 8)] = second });
    }
}
