using Coterie.Model.Time;

namespace Coterie.Model.Tests.Time;

public sealed class CommonBeatTests
{
    [Theory]
    [InlineData(7_000, 1_000)]
    [InlineData(7_300, 700)]
    [InlineData(7_500, 500)]
    [InlineData(7_501, 1_499)]
    [InlineData(7_999, 1_001)]
    public void Waits_end_on_shared_ticks_and_last_at_least_half_a_period(long now, int expected) =>
        Assert.InRange(new Clock(now).UntilNext(TimeSpan.FromSeconds(1)).TotalMilliseconds, expected, expected + 1);

    private sealed class Clock(long milliseconds) : TimeProvider
    {
        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => milliseconds;
    }
}
