using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Repair.Inspections;
using static Coterie.Repair.Tests.Scripted.ScriptedCluster;

namespace Coterie.Repair.Tests.Scripted;

public sealed class InspectionStepTests
{
    private readonly ScriptedCluster _cluster = new();

    [Fact]
    public void Only_the_shared_tokens_within_the_range_are_compared()
    {
        var look = Look(Keys(20, 130), shared: 15);
        Assert.Equal(
            Enumerable.Range(2, 11).Select(static i => Hex(Keys(10 * i, (10 * i) + 5))),
            _cluster.Of(Verb.TreeHash, Peer).SelectMany(static sent => sent.Ranges).Select(Hex));
        Assert.Equal((MerkleInspection.PartsMax, 11), (look.Parts.Count, look.Left.Count));

        static string Hex(KeyRange range) => $"{Convert.ToHexString(range.Lower)} {Convert.ToHexString(range.Upper)}";
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Large_parts_that_differ_are_unknown_if_either_side_is_summed(bool isPeerSummed)
    {
        _cluster.Answer = sent =>
            sent.Hashes(_ => Known(sent.IsToPeer ? 2u : 1u, 100_000) with { IsSummed = sent.IsToPeer == isPeerSummed });
        Assert.All(Look(Keys(0, 20), shared: 2).Parts, static part => Assert.False(part.Left.IsKnown || part.Right.IsKnown));
    }

    [Fact]
    public void A_leaf_with_too_many_rows_for_one_answer_is_shown_as_two_parts()
    {
        _cluster.Answer = static sent =>
            sent is { Verb: Verb.RowDigests, IsToPeer: true } ? new RowSummaries(Keys(2, 3).Lower, [], 0) : null;
        var look = Look(Keys(0, 5), shared: 1);
        Assert.Equal((2, null), (look.Parts.Count, look.Leaf));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_sum_is_summed_and_recent_if_any_of_its_parts_is(bool isFirst)
    {
        var flagged = Known(1, 1) with { IsSummed = true, HasRecent = true };
        var sum = TreeCuts.Sum(isFirst ? [flagged, Known(1, 1)] : [Known(1, 1), flagged]);
        Assert.Equal((true, true), (sum.IsSummed, sum.HasRecent));
    }

    [Fact]
    public void Rows_after_the_other_replicas_last_one_differ() =>
        Assert.Equal(1, TreeCuts.Compare([new RowSummary([1], 1, 1, false, false)], [], rowsMax: 5).Different);

    private static KeyRange Keys(long start, long end) => KeyRange.OfTokens(TestRows.Table, new Token(start), new Token(end));

    /// <param name="shared">The number of spans that the replicas share: the tokens from 0 to 5, from 10 to 15, and so on.</param>
    private TreeLook Look(KeyRange range, int shared)
    {
        var spans = Enumerable.Range(0, shared).Select(static i => new TokenSpan(new Token(10 * i), new Token((10 * i) + 5)));
        var inspection = new MerkleInspection(_cluster, Self, TestRows.Table, [.. spans], Self, Peer, salt: 1);
        return _cluster.Finish(() => inspection.LookAsync(range, CancellationToken.None));
    }
}
