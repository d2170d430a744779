using Coterie.Model;
using Coterie.Model.Keys;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair.Tests;

public sealed class FetchedRowsTests
{
    private static readonly KeyRange Range = new([2], [8]);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(0, 8)]
    [InlineData(0, 4, 3)]
    [InlineData(0, 4, 4)]
    [InlineData(4, 3, 4)]
    [InlineData(8, 3, 4)]
    public void A_page_must_ascend_within_its_range(int next, params int[] keys)
    {
        var page = TestRows.Page(keys.Select(static key => new[] { (byte)key }), next == 0 ? null : [(byte)next]);
        Assert.Throws<MalformedDataException>(() => FetchedRows.OfPage(page, Range));
    }

    [Fact]
    public void A_page_says_where_the_next_begins() => Assert.Equal([7], FetchedRows.OfPage(TestRows.Page([[2], [4]], [7]), Range).Next);

    [Fact]
    public void An_answer_must_cover_a_key() => Assert.Throws<MalformedDataException>(static () => FetchedRows.OfKeys([0], [[2]]));
}
