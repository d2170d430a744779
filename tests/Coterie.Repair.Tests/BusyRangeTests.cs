using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair.Tests;

public sealed class BusyRangeTests
{
    [Theory]
    [InlineData(true, false, 80, 90, 1, true)]
    [InlineData(false, true, 80, 70, 1, true)]
    [InlineData(false, false, 80, 80, 1, false)]
    [InlineData(true, true, 63, 63, 1, false)]
    [InlineData(true, true, 80, 91, 1, false)]
    [InlineData(true, true, 80, 80, 1_025, false)]
    public void A_range_is_busy_if_recent_writes_can_explain_the_difference_and_waiting_is_cheaper_than_reading(
        bool isRecentHere, bool isRecentThere, int rowsHere, int rowsThere, int boundBytes, bool isBusy)
    {
        var range = new KeyRange(new byte[boundBytes], new byte[boundBytes]);
        var (mine, theirs) = (new RangeHash(true, 1, rowsHere, isRecentHere), new RangeHash(true, 2, rowsThere, isRecentThere));
        Assert.Equal(isBusy, BusyRange.Of(range, mine, theirs, rechecks: 0, TimeSpan.Zero) is not null);
    }

    [Fact]
    public void A_range_that_could_not_be_split_is_not_tried_again() =>
        Assert.Equal((4, 1), (new BusyRange(1_024, Rechecks: 0, default).Parts, new BusyRange(1_024, Rechecks: 1, default).Parts));
}
