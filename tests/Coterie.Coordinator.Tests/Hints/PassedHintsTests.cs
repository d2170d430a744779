using Coterie.Coordinator.Hints;
using Coterie.Model.Ids;

namespace Coterie.Coordinator.Tests.Hints;

public sealed class PassedHintsTests
{
    private static readonly Epoch First = new(1);
    private static readonly PassedHints FourAndFive = new(First, 4, 6);

    [Theory]
    [InlineData(6, 8, "4567")]
    [InlineData(2, 4, "2345")]
    [InlineData(4, 5, "45")]
    [InlineData(7, 9, "78")]
    [InlineData(1, 3, "12")]
    public void Ranges_are_joined_unless_that_would_cover_a_gap(ulong from, ulong before, string passed) =>
        Assert.Equal(passed, Listed(FourAndFive.With(new(First, from, before)), First));

    [Fact]
    public void Hints_must_be_passed_on_again_in_a_new_epoch()
    {
        Assert.Empty(Listed(FourAndFive, First.Next));
        Assert.Equal("67", Listed(FourAndFive.With(new(First.Next, 6, 8)), First.Next));
    }

    private static string Listed(PassedHints hints, Epoch epoch) =>
        string.Concat(Enumerable.Range(0, 10).Where(sequence => hints.Contains(epoch, (ulong)sequence)));
}
