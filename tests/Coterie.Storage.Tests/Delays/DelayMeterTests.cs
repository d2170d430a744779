using Coterie.Storage.Delays;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests.Delays;

public sealed class DelayMeterTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly DelayMeter _meter;

    public DelayMeterTests() => _meter = new DelayMeter(_time);

    [Fact]
    public void One_slow_operation_counts_only_while_it_lasts()
    {
        _meter.Begin(bytes: 0);
        _time.Advance(Second);
        Assert.Equal(Second, _meter.Delay.Sustained);
        _meter.End(reachedDisk: true);
        Assert.Equal(TimeSpan.Zero, _meter.Delay.Sustained);
    }

    [Fact]
    public void Two_slow_syncs_count_until_a_sync_is_fast()
    {
        Run(Second);
        Run(3 * Second);
        Run(TimeSpan.Zero, reachedDisk: false);
        Assert.Equal(Second, _meter.Delay.Sustained);
        Run(TimeSpan.Zero);
        Assert.Equal(TimeSpan.Zero, _meter.Delay.Sustained);
    }

    [Fact]
    public void Large_writes_may_take_long()
    {
        Run(Second, bytes: 32 << 20);
        Run(Second, bytes: 32 << 20);
        Assert.Equal(TimeSpan.Zero, _meter.Delay.Sustained);
    }

    private void Run(TimeSpan duration, int bytes = 0, bool reachedDisk = true)
    {
        _meter.Begin(bytes);
        _time.Advance(duration);
        _meter.End(reachedDisk);
    }
}
