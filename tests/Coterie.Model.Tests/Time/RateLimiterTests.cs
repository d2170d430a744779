using Coterie.Model.Time;

namespace Coterie.Model.Tests.Time;

public sealed class RateLimiterTests
{
    private const long Second = 1_000;

    [Fact]
    public void Each_slot_begins_where_the_previous_one_ends()
    {
        var rate = new RateLimiter();

        Assert.Equal((0, 500, 1_400), (rate.Reserve(10_000, 500), rate.Reserve(10_000, 1_000), rate.Reserve(10_100, 100)));
        Assert.Equal(11_600, rate.FreeAt);
    }

    [Fact]
    public void Without_a_burst_idle_time_earns_no_credit()
    {
        var rate = new RateLimiter();
        rate.Reserve(0, Second);

        Assert.Equal(0, rate.Reserve(60 * Second, Second));
        Assert.Equal(61 * Second, rate.FreeAt);
    }

    [Fact]
    public void Idle_time_is_made_up_for_up_to_the_burst()
    {
        var rate = new RateLimiter(burst: 200);
        foreach (var now in new[] { 0, 3_600 * Second })
        {
            Assert.Equal([-200, -100, 0, 100], Enumerable.Range(0, 4).Select(_ => rate.Reserve(now, 100)));
        }
    }

    [Fact]
    public void A_refused_slot_is_not_reserved()
    {
        var rate = new RateLimiter();
        rate.Reserve(0, 501);

        Assert.False(rate.TryReserve(0, 100, delayMax: 500, out _));
        Assert.True(rate.TryReserve(1, 100, delayMax: 500, out var delay));
        Assert.Equal(500, delay);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(10, 1)]
    [InlineData(10, 100)]
    public void Callers_that_cannot_wait_are_admitted_up_to_the_rate(int perSecond, int callsPerSecond)
    {
        const int Seconds = 20;
        var rate = new RateLimiter();
        var times = Enumerable.Range(0, Seconds * callsPerSecond).Select(call => -5_000 + (call * Second / callsPerSecond));

        var admitted = times.Count(now => rate.TryReserve(now, Second / perSecond, delayMax: 0, out _));

        Assert.Equal(Seconds * Math.Min(perSecond, callsPerSecond), admitted);
    }

    [Fact]
    public void Concurrent_callers_get_different_slots()
    {
        const int Threads = 4;
        var rate = new RateLimiter();
        var delays = new long[200_000];

        var threads = Enumerable.Range(0, Threads).Select(first => new Thread(() =>
        {
            for (var call = first; call < delays.Length; call += Threads)
            {
                delays[call] = rate.Reserve(0, 1);
            }
        })).ToList();
        threads.ForEach(static thread => thread.Start());
        threads.ForEach(static thread => thread.Join());

        Assert.Equal(delays.Length, delays.Distinct().Count());
        Assert.Equal(delays.Length, rate.FreeAt);
    }
}
