using Coterie.Model;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests.Writer;

/// <summary>What the writer does so that large writes do not hold up small ones.</summary>
public sealed class LargeWriteTests : IAsyncDisposable
{
    private const int Large = 4 * 1024 * 1024;

    private readonly ScriptedEngine _engine = new();
    private readonly FakeTimeProvider _time = new();
    private readonly StorageWriter _writer;

    public LargeWriteTests()
    {
        _writer = new StorageWriter(_engine, new StorageWriterOptions(), NullLogger<StorageWriter>.Instance)
        {
            Pace = new WriterPace(_time),
            LagMax = TimeSpan.FromMilliseconds(500),
        };
        _writer.Start();
    }

    public async ValueTask DisposeAsync()
    {
        _engine.EndAllFromNowOn();
        await _writer.StopAsync();
        await _engine.DisposeAsync();
    }

    [Fact]
    public async Task An_urgent_write_waits_only_for_the_commit_in_progress_and_a_barrier_for_all_before_it()
    {
        await BeginAsync(Large);
        var (rows, barrier) = (Enqueue(new Write(Large)), Enqueue(new Write(10) { MayUseReserve = true }));
        var urgent = Enqueue(new Write(10) { MayUseReserve = true, IsUrgent = true });

        await NextCommitAsync(milliseconds: 0);
        await NextCommitAsync(milliseconds: 0);
        Assert.Equal((true, false, false), (urgent.Result.IsCompleted, rows.Result.IsCompleted, barrier.Result.IsCompleted));

        _engine.EndAllFromNowOn();
        await barrier.Result;
        Assert.True(rows.Result.IsCompleted);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task A_small_merge_passes_large_writes_but_no_removal(bool onlyMerges, bool isRemovalQueued, bool passes)
    {
        await BeginAsync(Large);
        Enqueue(new Write(Large));
        Enqueue(new Write(10) { MayUseReserve = isRemovalQueued });
        Enqueue(new Write(Large));
        var small = Enqueue(new Write(10) { OnlyMerges = onlyMerges });

        await NextCommitAsync(milliseconds: 0);
        await NextCommitAsync(milliseconds: 0);

        Assert.Equal(passes, small.Result.IsCompleted);
    }

    [Fact]
    public async Task A_barrier_comes_after_an_earlier_write_that_went_ahead_of_the_queue()
    {
        await BeginAsync(10);
        Enqueue(new Write(Large));
        Enqueue(new Write(10) { OnlyMerges = true });
        await NextCommitAsync(milliseconds: 0);
        var small = Enqueue(new Write(10) { OnlyMerges = true });
        var barrier = Enqueue(new Write(10) { MayUseReserve = true });

        _engine.EndAllFromNowOn();
        await barrier.Result;

        Assert.InRange(small.Place, 1, barrier.Place - 1);
    }

    [Fact]
    public async Task Small_writes_that_keep_coming_leave_every_second_batch_to_the_large_ones()
    {
        await BeginAsync(10);
        List<Write> large = [Enqueue(new Write(Large)), Enqueue(new Write(Large))];

        for (var batch = 0; batch < 5; batch++)
        {
            Enqueue(new Write(10) { OnlyMerges = true });
            await NextCommitAsync(milliseconds: 0);
        }

        Assert.All(large, static write => Assert.True(write.Result.IsCompleted));
    }

    [Fact]
    public async Task A_stop_completes_the_urgent_writes_that_are_queued_and_refuses_further_ones()
    {
        await BeginAsync(10);
        var urgent = Enqueue(new Write(10) { IsUrgent = true });

        var stop = _writer.StopAsync();
        Assert.False(_writer.TryEnqueue(new Write(10) { IsUrgent = true }));
        _engine.EndAllFromNowOn();
        await stop;

        Assert.True(urgent.Result.IsCompleted);
    }

    /// <param name="accepted">How many begin within half a second, and fit into seven eighths of the queue.</param>
    [Theory]
    [InlineData(1, 14)]
    [InlineData(120, 5)]
    [InlineData(5_000, 1)]
    public async Task Large_writes_are_refused_by_the_time_that_the_queue_takes(int millisecondsEach, int accepted)
    {
        await BeginAsync(Large);
        Enqueue(new Write(Large));
        await NextCommitAsync(millisecondsEach);

        Assert.Equal(accepted, Enumerable.Range(0, 20).Count(_ => _writer.TryEnqueue(new Write(Large) { IsNewLoad = true })));

        Enqueue(new Write(Limits.WriterLargeWriteBytes - 1) { IsNewLoad = true });
        Enqueue(new Write(Large));
    }

    [Fact]
    public async Task Slow_syncs_of_small_batches_refuse_no_large_write()
    {
        await BeginAsync(10);
        Enqueue(new Write(10));
        await NextCommitAsync(milliseconds: 300);

        Assert.Equal(8, Enumerable.Range(0, 8).Count(_ => _writer.TryEnqueue(new Write(Large) { IsNewLoad = true })));
    }

    [Fact]
    public async Task Large_writes_are_accepted_again_once_the_disk_has_recovered()
    {
        await BeginAsync(Large);
        for (var batch = 0; batch < 20; batch++)
        {
            Enqueue(new Write(Large) { IsNewLoad = true });
            await NextCommitAsync(milliseconds: batch == 0 ? 10_000 : 10);
        }

        Assert.Equal(8, Enumerable.Range(0, 8).Count(_ => _writer.TryEnqueue(new Write(Large) { IsNewLoad = true })));
    }

    private Task BeginAsync(int bytes)
    {
        Enqueue(new Write(bytes));
        return _engine.CommitBegunAsync();
    }

    /// <summary>Ends the commit in progress after this time, and waits until the next has begun.</summary>
    private Task NextCommitAsync(int milliseconds)
    {
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        _engine.End(null);
        return _engine.CommitBegunAsync();
    }

    private Write Enqueue(Write write)
    {
        Assert.True(_writer.TryEnqueue(write));
        return write;
    }
}
