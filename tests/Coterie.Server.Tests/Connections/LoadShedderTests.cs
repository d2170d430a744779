using Coterie.Server.Cql.Connections;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Server.Tests.Connections;

/// <summary>A node as a queue that answers a fixed number of requests each millisecond.</summary>
public sealed class LoadShedderTests
{
    private const int TimeoutMilliseconds = 2_000;

    private readonly Queue<int> _arrivals = [];
    private readonly FakeTimeProvider _time = new();
    private LoadShedder _shedder;
    private int _now;

    public LoadShedderTests() => _shedder = new LoadShedder(TimeSpan.FromMilliseconds(TimeoutMilliseconds / 4), _time);

    [Theory]
    [InlineData(5)]
    [InlineData(100)]
    public void Twice_the_capacity_is_answered_at_the_capacity_and_in_time_and_half_of_it_is_never_refused_afterwards(int capacity)
    {
        var overloaded = Run(seconds: 30, offered: 2 * capacity, capacity);
        Assert.InRange(overloaded.Answered, 0.99 * 30_000 * capacity, 30_000 * capacity);
        Assert.InRange(overloaded.LongestWait, 0, TimeoutMilliseconds);

        Run(seconds: 5, offered: capacity / 2, capacity);
        var after = Run(seconds: 5, offered: capacity / 2, capacity);
        Assert.Equal((0, 0), (after.Refused, after.LongestWait));
    }

    [Fact]
    public void Without_shedding_the_same_load_times_out()
    {
        _shedder = new LoadShedder(TimeSpan.MaxValue, _time);
        Assert.True(Run(seconds: 30, offered: 10, capacity: 5).LongestWait > TimeoutMilliseconds);
    }

    [Fact]
    public void A_burst_is_not_refused_after_a_few_slow_requests()
    {
        _shedder.Began();
        _shedder.Answered(TimeSpan.FromMinutes(1));
        for (var i = 0; i < 10 * LoadShedder.InFlightMin; i++)
        {
            Assert.True(_shedder.HasRoom);
            _shedder.Began();
        }
    }

    [Fact]
    public void The_limit_rises_when_the_node_gets_faster()
    {
        Run(seconds: 10, offered: 10, capacity: 5);
        Assert.NotEqual(0, Run(seconds: 0.01, offered: 10_000, capacity: 10_000).Refused);
        Assert.Equal(0, Run(seconds: 0.01, offered: 10_000, capacity: 10_000).Refused);
    }

    [Fact]
    public void A_burst_is_not_refused_after_a_calm_time()
    {
        Run(seconds: 10, offered: 10, capacity: 5);
        Run(seconds: 12, offered: 0, capacity: 5);
        Assert.Equal(0, Run(seconds: 0.001, offered: 10 * LoadShedder.InFlightMin, capacity: 5).Refused);
    }

    private (int Answered, int Refused, int LongestWait) Run(double seconds, int offered, int capacity)
    {
        var (answered, refused, longest) = (0, 0, 0);
        for (var end = _now + (1_000 * seconds); _now < end; _now++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(1));
            for (var i = 0; i < offered; i++)
            {
                refused += _shedder.HasRoom ? 0 : 1;
                if (_shedder.HasRoom)
                {
                    _shedder.Began();
                    _arrivals.Enqueue(_now);
                }
            }

            for (var i = 0; i < capacity && _arrivals.TryDequeue(out var arrival); i++, answered++)
            {
                _shedder.Answered(TimeSpan.FromMilliseconds(_now - arrival));
                longest = Math.Max(longest, _now - arrival);
            }
        }

        return (answered, refused, longest);
    }
}
