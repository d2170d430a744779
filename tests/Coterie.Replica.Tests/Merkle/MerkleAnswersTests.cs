using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Replica.Merkle;
using static Coterie.Replica.Tests.Merkle.LeafSteps;
using static Coterie.Replica.Tests.Merkle.TreeFixture;

namespace Coterie.Replica.Tests.Merkle;

public sealed class MerkleAnswersTests
{
    [Fact]
    public async Task Each_leaf_is_chosen_for_reading_once_and_only_for_ranges_that_fit_the_budget()
    {
        await using var replica = await HashedAsync(rows: 2_000);
        await OverwriteAsync(replica, Enumerable.Range(0, 2_000), timestamp: 2);
        var first = new KeyRange(Views(replica)[0].Start, Views(replica)[0].End);

        Assert.Single(AnswersOf(replica).LeavesToRead([first, first, Whole], withSummed: true, budget: 2_000));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Nothing_is_flagged_as_recent_for_an_exchange_that_sends_recent_rows_too(bool withRecent)
    {
        await using var replica = await HashedAsync(rows: 10);
        await OverwriteAsync(replica, [7], timestamp: 2);
        var (head, row) = (Head with { WithRecent = withRecent }, new KeyRange(Key(7), [.. Key(7), 0]));

        Assert.All(AnswersOf(replica).Hash(head, [Whole, row]).Hashes, hash => Assert.Equal(!withRecent, hash.HasRecent));
        Assert.Equal(!withRecent, Assert.Single(AnswersOf(replica).Digests(head, row).Rows).IsRecent);
    }

    [Fact]
    public async Task A_copied_row_is_not_recent()
    {
        await using var replica = new TreeFixture();
        replica.Write([7]);
        Assert.False(Assert.Single(AnswersOf(replica).Digests(Head, Whole).Rows).IsRecent);
    }

    [Fact]
    public async Task A_difference_over_too_many_rows_is_answered_with_a_split_point()
    {
        await using var replica = await HashedAsync(rows: 10);
        var difference = AnswersOf(replica, summarizedRows: 4).Difference(new RowDifferenceRequest(Head, Whole, []));
        Assert.Equal((true, 0), (difference.Others.CutAt is not null, difference.Others.Rows.Count));
    }

    [Fact]
    public async Task A_request_from_before_a_reset_of_the_floors_is_stale()
    {
        await using var replica = new TreeFixture();
        replica.ResetFloors(new Epoch(5));
        Assert.Equal(ReplyStatus.Stale, replica.Ask(Verb.TreeSplit, RangeBody(Whole)).Status);
    }

    private static MerkleAnswers AnswersOf(TreeFixture replica, int summarizedRows = 100) =>
        new(replica.Engine, replica.Leaves, StepSizes.Default with { SummarizedRows = summarizedRows });
}
