using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Tests.Checkers;

[Quick]
public sealed class CartHistoryTests
{
    /// <summary>Add 0 is certain, 1 is unacknowledged, 2 is being removed, 3 is removed, and 4 belongs to another cart.</summary>
    [Theory]
    [InlineData(true, null, 0)]
    [InlineData(true, null, 0, 1, 2)]
    [InlineData(true, "has lost an add", 1)]
    [InlineData(true, "is back", 0, 3)]
    [InlineData(true, "nobody added", 0, 4)]
    [InlineData(false, null, 3)]
    [InlineData(false, "twice", 1, 1)]
    [InlineData(false, "nobody added", 5)]
    public void A_read_is_checked_against_the_adds_and_removals_before_it(bool isQuorum, string? wrong, params int[] seen)
    {
        var history = new CartHistory();
        var lines = Enumerable.Range(0, 5).Select(number => history.Add(cart: number / 4, "tea", 1)).ToList();
        lines[0].Added = lines[2].Added = lines[3].Added = lines[4].Added = 10;
        lines[2].RemovalBegun = lines[3].RemovalBegun = 20;
        lines[3].Removed = 25;

        history.Observe(0, [.. seen.Select(static number => (number, "tea", 1))], isQuorum, invoked: 30, returned: 40);

        Assert.Equal(wrong is null, history.Wrong is null);
        Assert.Contains(wrong ?? "", history.Wrong ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void An_unacknowledged_add_must_stay_once_a_quorum_has_shown_it()
    {
        var history = new CartHistory();
        history.Add(0, "tea", 1);
        history.Observe(0, [(0, "tea", 1)], isQuorum: true, invoked: 10, returned: 20);
        history.Observe(0, [], isQuorum: true, invoked: 15, returned: 25);
        Assert.Null(history.Wrong);

        history.Observe(0, [], isQuorum: true, invoked: 30, returned: 40);
        Assert.Contains("has lost an add", history.Wrong, StringComparison.Ordinal);
    }
}
