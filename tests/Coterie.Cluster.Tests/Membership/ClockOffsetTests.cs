using Coterie.Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Tests.Membership;

public sealed class ClockOffsetTests
{
    private readonly Said _logger = new();

    [Theory]
    [InlineData("", 0)]
    [InlineData("3,3", -3)]
    [InlineData("-3,-3", 3)]
    [InlineData("0,3", 0)]
    [InlineData("0,-300", 0)]
    [InlineData("3", -1.5)]
    [InlineData("1,2,3,300", -2)]
    public void The_clock_offset_is_the_median_over_the_nodes(string others, double expected)
    {
        var offset = new ClockOffset(_logger);
        offset.Update(others.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(static one => TimeSpan.FromSeconds(int.Parse(one, System.Globalization.CultureInfo.InvariantCulture))));
        Assert.Equal(TimeSpan.FromSeconds(expected), offset.Value);
    }

    [Fact]
    public void Clock_skew_is_logged_once_when_it_begins_and_once_when_it_ends()
    {
        var offset = new ClockOffset(_logger);
        var late = TimeSpan.FromSeconds(3);
        offset.Update([TimeSpan.FromMilliseconds(20), TimeSpan.Zero]);
        offset.Update([late, late]);
        offset.Update([late, late]);
        offset.Update([TimeSpan.Zero, TimeSpan.Zero]);
        offset.Update([TimeSpan.Zero, TimeSpan.Zero]);
        Assert.Collection(
            _logger.Lines,
            static line => Assert.Contains("3.0 s behind", line, StringComparison.Ordinal),
            static line => Assert.Contains("agrees", line, StringComparison.Ordinal));
    }

    private sealed class Said : ILogger
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) => Lines.Add(formatter(state, exception));
    }
}
