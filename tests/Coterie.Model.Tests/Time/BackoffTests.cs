using Coterie.Model.Time;

namespace Coterie.Model.Tests.Time;

public sealed class BackoffTests
{
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(5));

    [Fact]
    public void Pauses_double_up_to_the_limit() =>
        Assert.Equal([0.5, 1, 2, 4, 5, 5], Enumerable.Range(0, 6).Select(static pauses => Backoff.After(pauses).TotalSeconds));

    [Theory]
    [InlineData(41)]
    [InlineData(63)]
    [InlineData(64)]
    [InlineData(1_000)]
    [InlineData(int.MaxValue)]
    public void Many_retries_do_not_overflow(int pauses)
    {
        Assert.Equal(Backoff.Longest, Backoff.After(pauses));
        Assert.Equal(TimeSpan.MaxValue, (Backoff with { Longest = TimeSpan.MaxValue }).After(pauses));
    }

    [Fact]
    public void The_limit_also_applies_to_the_first_pause() =>
        Assert.Equal(Backoff.Longest, (Backoff with { First = TimeSpan.FromMinutes(1) }).After(0));

    [Theory]
    [InlineData(23, 23)]
    [InlineData(24, 24)]
    [InlineData(25, 24)]
    public void A_pause_next_to_the_limit_is_exact(long longest, long expected) => Assert.Equal(expected, Backoff.Doubled(3, 3, longest));
}
