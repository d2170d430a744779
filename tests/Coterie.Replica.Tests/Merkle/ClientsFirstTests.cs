using Coterie.Replica.Merkle;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Replica.Tests.Merkle;

public sealed class ClientsFirstTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ClientsFirst _clientsFirst;
    private long _served;

    public ClientsFirstTests() => _clientsFirst = new ClientsFirst(_time, () => _served);

    [Theory]
    [InlineData(10, 0, 0)]
    [InlineData(10, 1, 30)]
    [InlineData(0.2, 1, 0)]
    [InlineData(5_000, 1, 1_000)]
    public void Work_that_overlaps_client_requests_pauses_three_times_as_long_up_to_a_second(double milliseconds, int clients, double rest) =>
        Assert.Equal(TimeSpan.FromMilliseconds(rest), Work(milliseconds, clients));

    [Fact]
    public void Concurrent_peers_share_a_quarter_of_the_time()
    {
        var works = new[] { _clientsFirst.Begin(), _clientsFirst.Begin(), _clientsFirst.Begin() };
        _served++;
        _time.Advance(TimeSpan.FromMilliseconds(10));

        Assert.Equal([30, 60, 90], works.Select(work => _clientsFirst.End(work).TotalMilliseconds));
    }

    [Fact]
    public void Work_too_short_for_a_timer_is_held_to_a_quarter_too()
    {
        var began = _time.GetTimestamp();
        for (var i = 0; i < 1_000; i++)
        {
            _time.Advance(Work(0.1, clients: 1));
        }

        Assert.InRange(100 / _time.GetElapsedTime(began).TotalMilliseconds, 0.2, 0.33);
    }

    private TimeSpan Work(double milliseconds, int clients)
    {
        var work = _clientsFirst.Begin();
        _served += clients;
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        return _clientsFirst.End(work);
    }
}
