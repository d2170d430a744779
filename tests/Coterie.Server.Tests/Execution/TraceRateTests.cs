using Coterie.Server.Cql.Tracing;

namespace Coterie.Server.Tests.Execution;

public sealed class TraceRateTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(10, 1)]
    [InlineData(10, 100)]
    public void Requests_are_sampled_up_to_the_configured_rate(int perSecond, int requestsPerSecond)
    {
        const int TicksPerSecond = 1_000;
        const int Seconds = 20;
        var rate = new TraceRate(TicksPerSecond, perSecond);
        var chosen = Enumerable.Range(0, Seconds * requestsPerSecond).Count(i => rate.Take(-5_000 + (i * TicksPerSecond / requestsPerSecond)));
        Assert.Equal(Seconds * Math.Min(perSecond, requestsPerSecond), chosen);
    }
}
