using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Tests.Checkers;

[Quick]
public sealed class CounterHistoryTests
{
    /// <summary>During the read, +5 is acknowledged and +3 and −2 are outstanding. +100 is added after the read.</summary>
    [Theory]
    [InlineData(2, "too little")]
    [InlineData(3, null)]
    [InlineData(5, null)]
    [InlineData(8, null)]
    [InlineData(9, "too much")]
    public void A_value_must_lie_within_the_bounds_of_certain_and_possible_increments(long value, string? wrong)
    {
        var history = new CounterHistory();
        history.Begin(1, 5, now: 10).Acknowledged = 20;
        history.Begin(1, 3, now: 10);
        history.Begin(1, -2, now: 25).Acknowledged = 35;
        history.Begin(1, 100, now: 50).Acknowledged = 60;
        history.Begin(2, 1000, now: 10).Acknowledged = 20;
        history.NotApplied(history.Begin(1, 7, now: 10));
        history.Observe(1, value, invoked: 30, returned: 40);
        Assert.Equal(wrong is not null, history.Check() is { } found && found.Contains(wrong!, StringComparison.Ordinal));
    }
}
