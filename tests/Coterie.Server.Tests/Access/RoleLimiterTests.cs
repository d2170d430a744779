using Coterie.Model.Metadata.Access;
using Coterie.Protocol;
using Coterie.Server.Access;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Server.Tests.Access;

public sealed class RoleLimiterTests
{
    private static readonly Role App = new("app", Guid.Empty);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Requests_over_the_rate_wait_and_are_refused_if_the_wait_is_too_long()
    {
        var turns = Turns(new RoleLimits(10, 0));
        for (var i = 0; i < 10; i++)
        {
            Assert.True(Begin(turns).IsCompletedSuccessfully);
        }

        var waiting = Enumerable.Range(0, 5).Select(_ => Begin(turns)).ToList();
        var refused = Begin(turns);
        foreach (var next in waiting)
        {
            Assert.False(next.IsCompleted);
            _time.Advance(TimeSpan.FromMilliseconds(100));
            await next;
        }

        Assert.Equal(ErrorCode.Overloaded, (await Assert.ThrowsAsync<ClientErrorException>(() => refused)).Code);
        Assert.Equal((6, 1), turns.Counts);
    }

    [Fact]
    public async Task A_request_over_the_in_flight_limit_waits_until_another_ends()
    {
        var turns = Turns(new RoleLimits(0, 2));
        var first = await turns.BeginAsync();
        var second = await turns.BeginAsync();
        var (third, fourth) = (Begin(turns), Begin(turns));
        Assert.False(third.IsCompleted);
        first.Dispose();
        var next = await third;
        Assert.False(fourth.IsCompleted);
        _time.Advance(RoleLimiter.WaitMax);
        Assert.Contains("2 requests in flight", (await Assert.ThrowsAsync<ClientErrorException>(() => fourth)).Message, StringComparison.Ordinal);

        second.Dispose();
        next.Dispose();
        Assert.True(Begin(turns).IsCompletedSuccessfully);
        Assert.True(Begin(turns).IsCompletedSuccessfully);
        Assert.False(Begin(turns).IsCompleted);
    }

    [Fact]
    public async Task New_limits_apply_to_waiting_requests()
    {
        var turns = Turns(new RoleLimits(0, 1));
        await turns.BeginAsync();
        var second = Begin(turns);
        turns.Update(App with { RequestLimits = new RoleLimits(0, 2) });
        await second;
    }

    private static Task<RoleLimiter.Permit> Begin(RoleLimiter turns) => turns.BeginAsync().AsTask();

    private RoleLimiter Turns(RoleLimits limits) => new(App with { RequestLimits = limits }, _time, NullLogger.Instance);
}
