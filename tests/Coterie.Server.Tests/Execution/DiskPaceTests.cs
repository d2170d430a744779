using Coterie.Protocol;
using Coterie.Server.Cql.Execution;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Server.Tests.Execution;

public sealed class DiskPaceTests
{
    private const int Megabyte = 1024 * 1024;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(2);

    private readonly FakeTimeProvider _time = new();
    private readonly LargeRequests _turns = new();
    private long _queued;

    [Theory]
    [InlineData(1, 4)]
    [InlineData(20, 2)]
    [InlineData(1_000, 1)]
    public void Fewer_large_requests_run_at_once_on_a_slower_disk(int millisecondsPerMegabyte, int atOnce)
    {
        var pace = PaceOf(millisecondsPerMegabyte);

        var requests = Enumerable.Range(0, 8).Select(_ => pace.TakeAsync(_turns, 4 * Megabyte).AsTask()).ToList();

        Assert.Equal(atOnce, requests.Count(static request => request.IsCompleted));
    }

    [Fact]
    public async Task A_large_request_waits_until_the_writer_has_caught_up_and_a_small_one_does_not()
    {
        var pace = PaceOf(millisecondsPerMegabyte: 100);
        _queued = 6 * Megabyte;

        var large = pace.TakeAsync(_turns, Megabyte).AsTask();
        Assert.True((await pace.TakeAsync(_turns, 1_000)).IsNone);
        Assert.False(large.IsCompleted);

        _queued = 4 * Megabyte;
        _time.Advance(WriteTimeout / 2);
        Assert.False((await large).IsNone);
    }

    [Fact]
    public async Task A_large_request_is_refused_if_the_writer_keeps_lagging_and_gives_up_its_turn()
    {
        var pace = PaceOf(millisecondsPerMegabyte: 1_000);
        _queued = Megabyte;
        var large = pace.TakeAsync(_turns, Megabyte).AsTask();

        _time.Advance(WriteTimeout);

        Assert.Equal(ErrorCode.Overloaded, (await Assert.ThrowsAsync<ClientErrorException>(() => large)).Code);
        _queued = 0;
        Assert.True(pace.TakeAsync(_turns, Megabyte).AsTask().IsCompleted);
    }

    private DiskPace PaceOf(int millisecondsPerMegabyte) =>
        new(bytes => TimeSpan.FromMilliseconds(millisecondsPerMegabyte * bytes / Megabyte), () => _queued, WriteTimeout, _time);
}
