using Coterie.Server.Access;

namespace Coterie.Server.Tests.Access;

public sealed class RequestRateTests
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(500);

    private readonly RequestRate _rate = new();

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(1_000)]
    [InlineData(100_000)]
    public void A_burst_of_one_seconds_requests_is_allowed_after_a_pause(int perSecond)
    {
        foreach (var now in new[] { TimeSpan.Zero, TimeSpan.FromHours(1), TimeSpan.FromDays(1_000) })
        {
            Assert.Equal(perSecond, AtOnce(now, perSecond));
        }
    }

    [Fact]
    public void Requests_after_the_burst_are_evenly_spaced()
    {
        Assert.Equal(10, AtOnce(TimeSpan.Zero, 10));
        Assert.Equal([100, 200, 300, 400, 500], Enumerable.Range(0, 5).Select(_ => Take(TimeSpan.Zero, 10)));
        Assert.Null(Take(TimeSpan.Zero, 10));
        Assert.Equal(500, Take(TimeSpan.FromMilliseconds(100), 10));
    }

    [Fact]
    public void A_new_rate_applies_from_the_next_request()
    {
        while (Take(TimeSpan.Zero, 1_000) is not null)
        {
        }

        Assert.Null(Take(TimeSpan.FromMilliseconds(500), 1));
        Assert.NotNull(Take(TimeSpan.FromSeconds(1), 1_000_000));
        Assert.Equal(0, Take(TimeSpan.FromSeconds(2), 2));
    }

    private int AtOnce(TimeSpan now, int perSecond)
    {
        var count = 0;
        while (_rate.TryTake(now, perSecond, TimeSpan.Zero) is not null)
        {
            count++;
        }

        return count;
    }

    private double? Take(TimeSpan now, int perSecond) => _rate.TryTake(now, perSecond, WaitMax) is { } wait ? Math.Round(wait.TotalMilliseconds) : null;
}
