using Coterie.Model.Messages;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair.Tests;

public sealed class RowComparisonTests
{
    private const byte A = 1, B = 2, C = 3;

    [Fact]
    public void A_row_is_sent_to_the_side_that_is_missing_it()
    {
        var transfers = RowComparison.Compare([Row(A, 5), Row(B, 5)], [0, 1], [Row(C, 5)]);
        AssertNames([A, B], [C], [], transfers);
    }

    [Theory]
    [InlineData(9, 5, true, false)]
    [InlineData(5, 9, false, true)]
    public void The_newer_version_is_sent_and_the_row_is_compared_again(long mine, long theirs, bool toPeer, bool toLocal)
    {
        var transfers = RowComparison.Compare([Row(A, mine)], [0], [Row(A, theirs)]);
        AssertNames(toPeer ? [A] : [], toLocal ? [A] : [], [A], transfers);
    }

    [Fact]
    public void Versions_with_equal_timestamps_are_sent_in_both_directions()
    {
        AssertNames([A], [A], [], RowComparison.Compare([Row(A, 5)], [0], [Row(A, 5)]));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_row_recently_written_on_either_side_is_deferred(bool mineIsRecent, bool theirsIsRecent)
    {
        AssertNames([], [], [], RowComparison.Compare([Row(A, 9, mineIsRecent)], [0], [Row(A, 5, theirsIsRecent)]), waiting: [A]);
    }

    [Fact]
    public void A_recent_row_missing_on_the_other_side_is_deferred()
    {
        AssertNames([], [], [], RowComparison.Compare([Row(A, 9, isRecent: true)], [0], [Row(B, 9, isRecent: true)]), waiting: [A, B]);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_tombstone_from_before_the_cut_is_sent_even_in_a_recent_row(bool mine, bool theirs)
    {
        var transfers = RowComparison.Compare(
            [Row(A, 9, isRecent: true, hasOldTombstone: mine)], [0], [Row(A, 5, isRecent: true, hasOldTombstone: theirs)]);
        AssertNames([A], [], [A], transfers);
    }

    [Fact]
    public void A_tombstone_from_before_the_cut_is_sent_to_a_side_without_the_row()
    {
        var transfers = RowComparison.Compare(
            [Row(A, 9, isRecent: true, hasOldTombstone: true)], [0], [Row(B, 9, isRecent: true, hasOldTombstone: true)]);
        AssertNames([A], [B], [], transfers);
    }

    [Fact]
    public void Identical_rows_are_not_sent()
    {
        AssertNames([B], [], [], RowComparison.Compare([Row(A, 5), Row(B, 5), Row(C, 5)], [1], []));
    }

    private static RowSummary Row(byte name, long newest, bool isRecent = false, bool hasOldTombstone = false) =>
        new([name], Digest: (ulong)((name * 100) + newest), newest, isRecent, hasOldTombstone);

    private static void AssertNames(byte[] toPeer, byte[] toLocal, byte[] lookAgain, RowTransfers transfers, params byte[] waiting)
    {
        Assert.Equal(waiting, transfers.Waiting.Select(static key => key[0]));
        Assert.Equal(toPeer, transfers.ToPeer.Select(static key => key[0]));
        Assert.Equal(toLocal, transfers.ToLocal.Select(static key => key[0]));
        Assert.Equal(lookAgain, transfers.LookAgain.Select(static key => key[0]));
    }
}
