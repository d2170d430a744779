using Coterie.Cli.Migrate.Links;
using Coterie.Clients.Cql;
using Coterie.Tools.Copy;

namespace Coterie.Cli.Tests.Migrate;

public sealed class RowRateTests
{
    [Fact]
    public void Rows_are_paced_and_idle_time_earns_no_credit()
    {
        var clock = new Clock();
        var rate = new RowRate(100, clock);

        Assert.Equal((0, 500, 1000), (Reserve(50), Reserve(50), Reserve(10)));
        clock.Now = TimeSpan.FromSeconds(10);
        Assert.Equal((0, 100), (Reserve(10), Reserve(10)));

        int Reserve(int rows) => (int)rate.Reserve(rows).TotalMilliseconds;
    }

    [Fact]
    public void Without_a_rate_there_is_no_delay() => Assert.Equal(TimeSpan.Zero, new RowRate(null, new Clock()).Reserve(int.MaxValue));

    [Fact]
    public void Only_transient_errors_are_retried()
    {
        Assert.All(new[] { 0x0000, 0x1000, 0x1001, 0x1100, 0x1200 }, static code => Assert.True(Retries.IsTransient(new CqlErrorException(code, ""))));
        Assert.All(new[] { CqlErrorException.Syntax, CqlErrorException.Invalid, CqlErrorException.Protocol, 0x2100 }, static code => Assert.False(Retries.IsTransient(new CqlErrorException(code, ""))));
        Assert.True(Retries.IsTransient(new IOException()));
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
